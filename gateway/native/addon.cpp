// SPDX-License-Identifier: Apache-2.0
// What require() returns: see gateway/src/media/addon.ts. Only conversions and lifetimes here.
#include "native/binding/arguments.h"
#include "native/binding/event_queue.h"
#include "stream/stream.h"

namespace nestri::gateway {
namespace {

constexpr int kInterfaceVersion = 1;

/// A process has one, which is never destroyed, because threads use it until the exit.
struct Gateway {
  std::shared_ptr<binding::EventQueue> queue;
  Napi::FunctionReference listener;
  UdpPort port;
  std::map<int, std::shared_ptr<Stream>> streams;

  /// Runs a task on the stream that the call's second argument names, unless that has ended.
  void post(Call call, std::function<void(Stream&)> task) {
    if (const auto found = streams.find(call[1].ToNumber()); found != streams.end())
      found->second->post(std::move(task));
  }

  /// Any thread.
  void emit(int stream, Event event) {
    queue->post([this, stream, event = std::move(event)](Napi::Env env) {
      if (std::string_view(event.type) == "ended")
        streams.erase(stream);
      Napi::Object numbers = Napi::Object::New(env);
      for (const auto& [name, value] : event.numbers)
        numbers.Set(name, value);
      listener.Call({Napi::Number::New(env, stream), Napi::String::New(env, event.type),
                     Napi::String::New(env, event.text), numbers});
    });
  }
};

StreamKeys toKeys(const Fields& from) {
  StreamKeys keys{{},
                  static_cast<uint32_t>(from.number("keyId")),
                  from.text("videoPing"),
                  from.text("audioPing"),
                  static_cast<uint32_t>(from.number("connectData"))};
  OPENSSL_hexstr2buf_ex(keys.key.data(), keys.key.size(), nullptr, from.text("key").c_str(), '\0');
  return keys;
}

SizeGate toSizeGate(const Napi::Value& value) {
  if (!value.IsObject())
    return {};
  const Napi::Object expected = value.ToObject();
  return SizeGate(CodedSize{expected.Get("widthPixels").ToNumber(), expected.Get("heightPixels").ToNumber()});
}

void defineStreams(Napi::Object exports, Gateway* gateway) {
  define(exports, "open", [gateway](Call call) {
    const int id = call[1].ToNumber();
    gateway->streams[id] =
        std::make_shared<Stream>(gateway->port, toKeys(Fields(call)), std::bind_front(&Gateway::emit, gateway, id));
    gateway->streams[id]->start();
  });
  define(exports, "connect", [gateway](Call call) {
    gateway->post(call, [offer = toOffer(Fields(call))](Stream& stream) { stream.connect(offer); });
  });
  define(exports, "play", [gateway](Call call) {
    const Fields from(call);
    const StreamFormat format{from.number("packetBytes"),    from.number("audioPacketMs"),
                              from.number("widthPixels"),    from.number("heightPixels"),
                              from.flag("addsSilentStream"), toSizeGate(from.object.Get("expected"))};
    gateway->post(call, [format](Stream& stream) { stream.play(format); });
  });
  define(exports, "setInput", [gateway](Call call) {
    const Fields from(call);
    const InputRights rights{from.text("viewer"), from.flag("seated"), from.flag("keys"), from.flag("screen")};
    gateway->post(call, [rights](Stream& stream) { stream.app().input().setRights(rights); });
  });
  define(exports, "setParity", [gateway](Call call) {
    const Fields from(call);
    const Parity parity{static_cast<size_t>(from.number("percent")), static_cast<size_t>(from.number("minPackets"))};
    gateway->post(call, [parity](Stream& stream) { stream.app().setParity(parity); });
  });
  define(exports, "tell", [gateway](Call call) {
    const std::string what = call[0].ToString().Utf8Value();
    if (what == "close")
      gateway->post(call, [](Stream& stream) { stream.app().end("the gateway has closed the stream", true); });
    else if (what == "abort")
      gateway->post(call, [](Stream& stream) { stream.app().end("the stream has failed"); });
    else
      gateway->post(call, [](Stream& stream) { stream.app().requestKeyFrame(); });
  });
  define(exports, "closeAll", [gateway](Call) {
    for (const auto& entry : gateway->streams)
      entry.second->post([](Stream& stream) { stream.app().end("the media process is stopping", true); });
  });
}

Napi::Object initGateway(Napi::Env env, Napi::Object exports) {
  if (gst_init_check(nullptr, nullptr, nullptr) == FALSE || enet_initialize() != 0) {
    Napi::Error::New(env, "GStreamer or ENet did not start").ThrowAsJavaScriptException();
    return exports;
  }
  auto* gateway = new Gateway{binding::EventQueue::create(env)};
  env.AddCleanupHook([gateway] { gateway->queue->close(); });
  exports.Set("interfaceVersion", kInterfaceVersion);
  define(exports, "hasElement", [](Call call) {
    const ObjectPtr<GstElementFactory> factory(gst_element_factory_find(call[0].ToString().Utf8Value().c_str()));
    return Napi::Boolean::New(call.Env(), factory != nullptr);
  });
  define(exports, "listen", [gateway](Call call) {
    const Fields from(call);
    gateway->listener = Napi::Persistent(call[1].As<Napi::Function>());
    if (const auto bound = gateway->port.listen(from.text("address"), from.number("port")); !bound)
      Napi::Error::New(call.Env(), bound.error().message).ThrowAsJavaScriptException();
  });
  defineStreams(exports, gateway);
  return exports;
}

}  // namespace
}  // namespace nestri::gateway

using nestri::gateway::initGateway;
NODE_API_MODULE(nestri_gateway, initGateway)
