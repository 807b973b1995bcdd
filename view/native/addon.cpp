// SPDX-License-Identifier: Apache-2.0
// What require() returns: see view/src/window/addon.ts. Only conversions and lifetimes here.
#include "native/base/control_thread.h"
#include "native/binding/arguments.h"
#include "native/binding/event_queue.h"
#include "playback/stream.h"
#include "window/window.h"

namespace nestri::view {
namespace {

constexpr int kInterfaceVersion = 3;

/// A process has one, which is never destroyed: a decoder that hangs may call into it at any time.
struct View {
  std::shared_ptr<binding::EventQueue> queue;
  binding::EventLane lane{queue};
  Napi::FunctionReference listener;
  Events events = [this](const char* type, std::string text) {
    if (std::string_view(type) == "input-ready")
      window.onNewConnection();
    lane.send([this, type, text](Napi::Env env) {
      if (!listener.IsEmpty())
        listener.Call({Napi::String::New(env, type), Napi::Buffer<char>::Copy(env, text.data(), text.size())});
    });
  };
  Meter meter;
  Window window{events, std::bind_front(&Stream::send, &stream), meter};
  Stream stream{{events, std::bind_front(&Window::show, &window), std::bind_front(&Speaker::play, &window.speaker),
                 std::bind_front(&Window::onMessage, &window)},
                meter};
  ControlThread control;

  /// Does what blocks on the control thread; the promise gets its Result.
  Napi::Value later(Call call, auto work) {
    const auto deferred = Napi::Promise::Deferred::New(call.Env());
    control.post([this, deferred, work] {
      queue->post([deferred, result = work()](Napi::Env env) {
        if (!result)
          deferred.Reject(Napi::Error::New(env, result.error().message).Value());
        else if constexpr (std::is_void_v<typename decltype(result)::value_type>)
          deferred.Resolve(env.Undefined());
        else
          deferred.Resolve(Napi::String::New(env, *result));
      });
    });
    return deferred.Promise();
  }
};

InputRules toRules(const Fields& from) {
  InputRules rules{from.text("viewer"),    from.flag("seated"),     from.flag("keys"),  from.flag("relative"),
                   from.flag("clipboard"), from.flag("microphone"), from.flag("screen")};
  const Napi::Object shortcuts = from.object.Get("shortcuts").ToObject();
  for (char letter = 'a'; letter <= 'z'; ++letter) {
    if (const Napi::Value name = shortcuts.Get(std::string(1, letter)); name.IsString())
      rules.shortcuts[letter] = name.ToString();
  }
  return rules;
}

Napi::Value agesOf(Napi::Env env, const Meter& meter) {
  Napi::Object ages = Napi::Object::New(env);
  const auto set = [&](const char* name, int64_t lastMs) { ages.Set(name, lastMs < 0 ? -1 : monotonicMs() - lastMs); };
  set("network", meter.packets.lastMs);
  set("frames", meter.frames.lastMs);
  set("decoder", meter.decoded.lastMs);
  set("window", meter.shown.lastMs);
  return ages;
}

Napi::Value countsOf(Napi::Env env, Meter& meter, const Connection::Stats& stats) {
  Napi::Object counts = Napi::Object::New(env);
  counts.Set("packets", meter.packets.count.load());
  counts.Set("frames", meter.frames.count.load());
  counts.Set("decoded", meter.decoded.count.load());
  counts.Set("shown", meter.shown.count.load());
  counts.Set("bytes", meter.bytes.load());
  counts.Set("keyFrames", meter.keyFrames.load());
  counts.Set("missedPackets", stats.video.missedPackets);
  counts.Set("inputBacklogBytes", stats.inputBacklogBytes);
  counts.Set("jitterMs", stats.video.jitterMs);
  const auto set = [&](const char* name, const std::vector<double>& values) {
    auto list = Napi::Float64Array::New(env, values.size());
    std::ranges::copy(values, list.Data());
    counts.Set(name, list);
  };
  const Meter::Times times = meter.take();
  set("decodeMs", times.decodeMs);
  set("glassMs", times.glassMs);
  set("photonMs", times.photonMs);
  return counts;
}

SDL_Point toSize(const Napi::Value& size) {
  if (!size.IsObject())
    return {};
  return {size.ToObject().Get("widthPixels").ToNumber(), size.ToObject().Get("heightPixels").ToNumber()};
}

VideoLayout toLayout(const Napi::Value& value) {
  if (!value.IsObject())
    return {};
  const Napi::Object layout = value.ToObject();
  return {toSize(layout.Get("desktop")), layout.Get("pixelArt").ToBoolean(), toSize(layout.Get("shape"))};
}

void defineWindow(Napi::Object exports, View* view) {
  define(exports, "open", [view](Call call) {
    const Fields from(call);
    view->listener = Napi::Persistent(call[1].As<Napi::Function>());
    const ScreenOptions options{from.number("widthPx"), from.number("heightPx"), from.flag("vsync")};
    return view->later(call,
                       [view, options, maxFps = from.number("maxFps")] { return view->window.open(options, maxFps); });
  });
  define(exports, "setSurface", [view](Call call) {
    const Fields from(call);
    view->window.speaker.isMuted = from.flag("muted");
    view->window.setSurface({from.text("title"),
                             from.flag("fullscreen"),
                             {from.text("notice"), from.text("note"), from.text("table")},
                             toLayout(from.object.Get("layout"))});
  });
  define(exports, "hasSurround", [](Call call) { return Napi::Boolean::New(call.Env(), Speaker::hasSurround()); });
  define(exports, "setInput", [view](Call call) { view->window.setRules(toRules(Fields(call))); });
  define(exports, "setClipboard", [view](Call call) { view->window.setClipboard(call[0].ToString()); });
  define(exports, "clipboard", [view](Call call) {
    return view->later(call, [view] { return Result<std::string>(view->window.clipboard()); });
  });
  define(exports, "screenshot", [view](Call call) {
    return view->later(call, [view, path = call[0].ToString().Utf8Value()] { return view->window.screenshot(path); });
  });
  define(exports, "close", [view](Call call) {
    return view->later(call, [view] {
      view->stream.close();
      view->window.close();
      return Result<void>();
    });
  });
}

void defineStream(Napi::Object exports, View* view) {
  define(exports, "hasElement", [](Call call) {
    const ObjectPtr<GstElementFactory> factory(gst_element_factory_find(call[0].ToString().Utf8Value().c_str()));
    return Napi::Boolean::New(call.Env(), factory != nullptr);
  });
  define(exports, "tryDecoder", [view](Call call) {
    const auto given = call[1].As<Napi::Uint8Array>();
    const std::vector frame(given.Data(), given.Data() + given.ByteLength());
    return view->later(call,
                       [frame, launch = call[0].ToString().Utf8Value()] { return Decoder::trial(launch, frame); });
  });
  define(exports, "decodeWith", [view](Call call) {
    return view->later(call,
                       [view, launch = call[0].ToString().Utf8Value()] { return view->stream.decodeWith(launch); });
  });
  define(exports, "connect", [view](Call call) {
    return view->later(call, [view, offer = toOffer(Fields(call))] { return view->stream.connect(offer); });
  });
  define(exports, "disconnect", [view](Call call) {
    return view->later(call, [view] {
      view->stream.close();
      return Result<void>();
    });
  });
  define(exports, "record", [view](Call call) {
    const Fields from(call);
    const Recording recording{from.text("path"), from.text("launch"), from.flag("hasSound"), from.flag("isSurround")};
    return view->later(call, [view, recording] { return view->stream.record(recording); });
  });
  define(exports, "setLossTimeout", [view](Call call) { view->stream.setLossTimeout(call[0].ToNumber()); });
  define(exports, "requestKeyFrame", [view](Call) { view->stream.requestKeyFrame(); });
  define(exports, "ages", [view](Call call) { return agesOf(call.Env(), view->meter); });
  define(exports, "counts", [view](Call call) { return countsOf(call.Env(), view->meter, view->stream.stats()); });
}

Napi::Object initView(Napi::Env env, Napi::Object exports) {
  GError* raw = nullptr;
  if (gst_init_check(nullptr, nullptr, &raw) == FALSE) {
    Napi::Error::New(env, raw != nullptr ? ErrorPtr(raw)->message : "GStreamer did not start")
        .ThrowAsJavaScriptException();
    return exports;
  }
  auto* view = new View{binding::EventQueue::create(env)};
  env.AddCleanupHook([view] { view->queue->close(); });
  exports.Set("interfaceVersion", kInterfaceVersion);
  exports.Set("gstreamer", std::string(CharsPtr(gst_version_string()).get()));
  defineWindow(exports, view);
  defineStream(exports, view);
  return exports;
}

}  // namespace
}  // namespace nestri::view

using nestri::view::initView;
NODE_API_MODULE(nestri_view, initView)
