// SPDX-License-Identifier: Apache-2.0
#include "convert.h"
#include "pointer_event.h"

#include <string>
#include <type_traits>
#include <variant>

namespace nestri::binding {
namespace {

std::string text(const Napi::Object& from, const char* name) {
  const Napi::Value value = from.Get(name);
  return value.IsString() ? value.As<Napi::String>().Utf8Value() : std::string();
}

int number(const Napi::Object& from, const char* name) {
  const Napi::Value value = from.Get(name);
  return value.IsNumber() ? value.As<Napi::Number>().Int32Value() : 0;
}

Napi::Object object(const Napi::Object& from, const char* name) {
  const Napi::Value value = from.Get(name);
  return value.IsObject() ? value.As<Napi::Object>() : Napi::Object::New(from.Env());
}

Napi::Object make(Napi::Env env, std::initializer_list<std::pair<const char*, Napi::Value>> fields) {
  Napi::Object result = Napi::Object::New(env);
  for (const auto& [name, value] : fields)
    result.Set(name, value);
  return result;
}

Napi::Value js(Napi::Env env, const std::string& value) {
  return Napi::String::New(env, value);
}
Napi::Value js(Napi::Env env, const char* value) {
  return Napi::String::New(env, value);
}

template <typename T>
requires std::is_arithmetic_v<T> Napi::Value js(Napi::Env env, T value) {
  return Napi::Number::New(env, static_cast<double>(value));
}

Napi::Value propertyToJs(Napi::Env env, const ElementProperty& property) {
  Napi::Object result = make(env, {{"name", js(env, property.name)},
                                   {"type", js(env, property.type)},
                                   {"writable", Napi::Boolean::New(env, property.writable)}});
  if (property.values) {
    Napi::Array values = Napi::Array::New(env, property.values->size());
    for (uint32_t i = 0; i < property.values->size(); ++i)
      values.Set(i, js(env, (*property.values)[i]));
    result.Set("values", values);
  }
  if (property.minimum)
    result.Set("minimum", js(env, *property.minimum));
  if (property.maximum)
    result.Set("maximum", js(env, *property.maximum));
  return result;
}

SourceOptions::Kind sourceKind(const std::string& name) {
  if (name == "x11")
    return SourceOptions::Kind::x11;
  return name == "wayland" ? SourceOptions::Kind::wayland : SourceOptions::Kind::test;
}

/// The items of an array that are objects.
std::vector<Napi::Object> objectsIn(const Napi::Value& list) {
  std::vector<Napi::Object> items;
  for (uint32_t i = 0; list.IsArray() && i < list.As<Napi::Array>().Length(); ++i) {
    if (const Napi::Value item = list.As<Napi::Array>().Get(i); item.IsObject())
      items.push_back(item.As<Napi::Object>());
  }
  return items;
}

GamepadMapping gamepadMappingOf(const Napi::Object& from) {
  GamepadMapping mapping{.pointerPxPerSecond = number(from, "pointerPxPerSecond"),
                         .menuKey = static_cast<uint16_t>(number(from, "menuKey"))};
  for (const Napi::Object& seat : objectsIn(from.Get("seats"))) {
    auto& bindings = mapping.seats.emplace_back();
    for (const Napi::Object& binding : objectsIn(seat)) {
      bindings.push_back({.control = static_cast<size_t>(number(binding, "control")),
                          .code = static_cast<uint16_t>(number(binding, "code")),
                          .pointerX = number(binding, "pointerX"),
                          .pointerY = number(binding, "pointerY"),
                          .wheel = number(binding, "wheel")});
    }
  }
  return mapping;
}

Napi::Array gamepadsToJs(Napi::Env env, const std::vector<GamepadStatus>& gamepads) {
  Napi::Array list = Napi::Array::New(env);
  for (const auto& [gamepad, owner, readers, isUnread] : gamepads) {
    list.Set(list.Length(), make(env, {{"gamepad", js(env, gamepad)},
                                       {"readers", js(env, readers)},
                                       {"unreadBy", Napi::String::New(env, isUnread ? owner.viewer : "")}}));
  }
  return list;
}

Napi::Array playersToJs(Napi::Env env, const std::vector<GamepadPlayer>& players) {
  Napi::Array list = Napi::Array::New(env);
  for (const auto& [owner, player] : players) {
    list.Set(
        list.Length(),
        make(env, {{"viewer", js(env, owner.viewer)}, {"index", js(env, owner.index)}, {"player", js(env, player)}}));
  }
  return list;
}

template <typename... Cases>
struct Match : Cases... {
  using Cases::operator()...;
};

}  // namespace

EncoderOptions toEncoderOptions(const Napi::Object& from) {
  return {.codec = text(from, "codec"),
          .format = text(from, "format"),
          .launch = text(from, "launch"),
          .bitrateProperty = text(from, "bitrateProperty"),
          .bitrateUnitsPerKbps = number(from, "bitrateUnitsPerKbps"),
          .bitrateKbps = number(from, "bitrateKbps"),
          .bufferProperty = text(from, "bufferProperty"),
          .bufferSeconds = from.Get("bufferSeconds").ToNumber().DoubleValue(),
          .bufferReopensSession = from.Get("bufferReopensSession").ToBoolean().Value(),
          .maxBitrateKbps = number(from, "maxBitrateKbps"),
          .cleansFrames = from.Get("cleansFrames").ToBoolean().Value(),
          .keyFrameByBitrate = from.Get("keyFrameByBitrate").ToBoolean().Value(),
          .restoresTimestamps = from.Get("restoresTimestamps").ToBoolean().Value(),
          .restingShare = from.Get("restingShare").ToNumber().DoubleValue(),
          .followsGameRate = from.Get("followsGameRate").ToBoolean().Value(),
          .payloader = text(from, "payloader"),
          .rtpCaps = text(from, "rtpCaps")};
}

SessionOptions toSessionOptions(const Napi::Object& from) {
  const Napi::Object source = object(from, "source");
  const Napi::Object extensions = object(from, "extensions");
  SessionOptions options;
  options.source.kind = sourceKind(text(source, "kind"));
  options.source.display = text(source, "display");
  options.source.gpu = text(source, "gpu");
  options.source.directSocket = text(source, "directSocket");
  options.widthPx = number(from, "widthPx");
  options.heightPx = number(from, "heightPx");
  options.framerateFps = number(from, "framerateFps");
  options.encoder = toEncoderOptions(object(from, "encoder"));
  if (from.Get("audio").IsObject()) {
    const Napi::Object audio = object(from, "audio");
    options.audio = AudioOptions{.launch = text(audio, "launch"), .rtpCaps = text(audio, "rtpCaps")};
  }
  if (from.Get("input").IsObject()) {
    const Napi::Object input = object(from, "input");
    options.input = {
        .kind = text(input, "kind") == "wayland" ? InputOptions::Kind::wayland : InputOptions::Kind::x11,
        .display = text(input, "display"),
        .layout = text(input, "layout"),
        .focuses = input.Get("focuses").ToBoolean().Value(),
    };
  }
  if (from.Get("gamepads").IsObject())
    options.gamepadsSocket = text(object(from, "gamepads"), "socket");
  options.gamepadMapping = gamepadMappingOf(object(from, "gamepadMapping"));
  options.sharesClipboard = from.Get("sharesClipboard").ToBoolean().Value();
  options.offersSecondRendition = from.Get("offersSecondRendition").ToBoolean().Value();
  const Napi::Object layout = object(from, "layout");
  options.isPixelArt = layout.Get("pixelArt").ToBoolean().Value();
  options.shapeWidth = number(object(layout, "shape"), "widthPixels");
  options.shapeHeight = number(object(layout, "shape"), "heightPixels");
  options.microphone = text(from, "microphone");
  options.stunServer = text(from, "stunServer");
  options.extensions = {.absCaptureTime = static_cast<unsigned>(number(extensions, "absCaptureTime")),
                        .playoutDelay = static_cast<unsigned>(number(extensions, "playoutDelay")),
                        .mid = static_cast<unsigned>(number(extensions, "mid")),
                        .transportSeq = static_cast<unsigned>(number(extensions, "transportSeq"))};
  options.echoStreamId = number(from, "echoStreamId");
  return options;
}

FrameSize toFrameSize(const Napi::Object& from) {
  return {number(from, "widthPx"), number(from, "heightPx")};
}

std::optional<Viewport> toViewport(const Napi::Value& from) {
  if (!from.IsObject())
    return std::nullopt;
  const auto viewport = from.As<Napi::Object>();
  return Viewport{number(viewport, "x"), number(viewport, "y"), toFrameSize(viewport),
                  toFrameSize(object(viewport, "desktop"))};
}

std::vector<SeatedPlayer> toSeatedPlayers(const Napi::Value& from) {
  std::vector<SeatedPlayer> seats;
  for (const Napi::Object& seat : objectsIn(from))
    seats.push_back(
        {.viewer = text(seat, "viewer"), .player = number(seat, "player"), .isFixed = seat.Get("isFixed").ToBoolean()});
  return seats;
}

LoopbackStep toLoopbackStep(const Napi::Object& from) {
  return {.capture = toFrameSize(object(from, "capture")),
          .stream = toFrameSize(object(from, "stream")),
          .bitrateKbps = number(from, "bitrateKbps"),
          .frames = number(from, "frames"),
          .requestsKeyFrame = from.Get("requestsKeyFrame").ToBoolean().Value(),
          .isStill = from.Get("isStill").ToBoolean().Value()};
}

Napi::Value toJs(Napi::Env env, const LoopbackResult& result) {
  return make(env, {{"widthPx", js(env, result.decoded.widthPx)},
                    {"heightPx", js(env, result.decoded.heightPx)},
                    {"psnrDb", js(env, result.psnrDb)},
                    {"bitrateKbps", js(env, result.bitrateKbps)},
                    {"keyFrames", js(env, result.keyFrames)},
                    {"wrongTimestamps", js(env, result.wrongTimestamps)},
                    {"referenceFrames", js(env, result.referenceFrames)},
                    {"colorimetry", js(env, result.colorimetry)},
                    {"encodeMsP50", js(env, result.encodeMs.p50)},
                    {"encodeMsP99", js(env, result.encodeMs.p99)}});
}

PatternStep toPatternStep(const Napi::Object& from) {
  const Napi::Object framing = object(from, "framing");
  return {.stream = toFrameSize(object(framing, "size")),
          .viewport = toViewport(framing.Get("viewport")),
          .frames = number(from, "frames"),
          .frameTimeout = std::chrono::milliseconds(number(from, "frameTimeoutMs"))};
}

Napi::Value toJs(Napi::Env env, const PatternResult& result) {
  Napi::Array frames = Napi::Array::New(env);
  for (const PatternFrame& frame : result.frames) {
    frames.Set(frames.Length(), make(env, {{"widthPx", js(env, frame.decoded.widthPx)},
                                           {"heightPx", js(env, frame.decoded.heightPx)},
                                           {"psnrDb", js(env, frame.difference.psnrDb)},
                                           {"medianError", js(env, frame.difference.medianError)},
                                           {"brightest", js(env, frame.difference.brightest)},
                                           {"earlierPsnrDb", js(env, frame.earlierPsnrDb)},
                                           {"frameMs", js(env, frame.frameMs)}}));
  }
  return make(env, {{"frames", frames}, {"colorimetry", js(env, result.colorimetry)}});
}

ProbeOptions toProbeOptions(const Napi::Object& from) {
  return {.format = text(from, "format"),
          .gpu = text(from, "gpu"),
          .launch = text(from, "launch"),
          .widthPx = number(from, "widthPx"),
          .heightPx = number(from, "heightPx"),
          .framerateFps = number(from, "framerateFps"),
          .frames = number(from, "frames"),
          .timeoutMs = number(from, "timeoutMs")};
}

Napi::Value toJs(Napi::Env env, const std::map<std::string, FrameSize>& screens) {
  Napi::Array list = Napi::Array::New(env);
  for (const auto& [viewer, size] : screens) {
    const Napi::Object screen = make(env, {{"widthPx", js(env, size.widthPx)}, {"heightPx", js(env, size.heightPx)}});
    list.Set(list.Length(), make(env, {{"viewer", js(env, viewer)}, {"screen", screen}}));
  }
  return list;
}

Napi::Value toJs(Napi::Env env, const ElementInfo& info) {
  Napi::Array properties = Napi::Array::New(env, info.properties.size());
  for (uint32_t i = 0; i < info.properties.size(); ++i)
    properties.Set(i, propertyToJs(env, info.properties[i]));
  Napi::Object result = make(env, {{"name", js(env, info.name)},
                                   {"klass", js(env, info.klass)},
                                   {"properties", properties},
                                   {"sinkCaps", js(env, info.sinkCaps)},
                                   {"srcCaps", js(env, info.srcCaps)}});
  if (info.deviceVendor)
    result.Set("deviceVendor", js(env, *info.deviceVendor));
  if (info.devicePath)
    result.Set("devicePath", js(env, *info.devicePath));
  return result;
}

Napi::Value toJs(Napi::Env env, const ProbeResult& result) {
  return make(env, {{"ok", Napi::Boolean::New(env, result.ok)},
                    {"reason", js(env, result.reason)},
                    {"framesOut", js(env, result.framesOut)},
                    {"encodeMsP50", js(env, result.encodeMsP50)},
                    {"caps", js(env, result.caps)},
                    {"bytes", js(env, result.bytes)}});
}

Napi::Value toJs(Napi::Env env, const Event& event) {
  const auto named = [env](const char* type, std::initializer_list<std::pair<const char*, Napi::Value>> fields) {
    Napi::Object result = make(env, fields);
    result.Set("type", js(env, type));
    return result;
  };
  return std::visit(
      Match{
          [&](const OfferEvent& e) {
            return named("offer", {{"sdp", js(env, e.sdp)}});
          },
          [&](const ConnectionEvent& e) {
            return named("connection", {{"state", js(env, e.state)}});
          },
          [&](const FirstFrameEvent&) { return named("first-frame", {}); },
          [&](const CopiedEvent& e) {
            return named("copied", {{"bytes", js(env, e.bytes)}});
          },
          [&](const ScreenClockEvent& e) {
            return named("screen-clock",
                         {{"refreshNs", Napi::Number::New(env, e.refreshNs)}, {"laterUs", js(env, e.laterUs)}});
          },
          [&](const PointerEvent& e) { return pointerToJs(env, e); },
          [&](const InputReadyEvent& e) {
            return named("input-ready", {{"streamId", js(env, e.streamId)}});
          },
          [&](const TransitionEvent& e) {
            return named("transition",
                         {{"stage", js(env, e.stage)}, {"before", js(env, e.before)}, {"after", js(env, e.after)}});
          },
          [&](const LinkReport& e) {
            return named("uplink", {{"report", make(env, {{"delayMs", js(env, e.delayUs / 1e3)},
                                                          {"arrivedMs", js(env, e.arrivedUs / 1e3)},
                                                          {"ageMs", js(env, e.ageUs / 1e3)},
                                                          {"receivedBytes", js(env, e.receivedBytes)},
                                                          {"lostBytes", js(env, e.lostBytes)},
                                                          {"inFlightBytes", js(env, e.inFlightBytes)},
                                                          {"mediaBytes", js(env, e.mediaBytes)}})}});
          },
          [&](const WarningEvent& e) {
            return named("warning", {{"element", js(env, e.element)}, {"message", js(env, e.message)}});
          },
          [&](const ErrorEvent& e) {
            return named("error",
                         {{"part", js(env, e.part)}, {"element", js(env, e.element)}, {"message", js(env, e.message)}});
          },
      },
      event);
}

Napi::Value toJs(Napi::Env env, const Stats& stats, uint64_t eventsDropped) {
  const auto count = [&](KeyFrameReason reason) { return js(env, stats.keyFrames[static_cast<size_t>(reason)]); };
  return make(env, {{"framesCaptured", js(env, stats.framesCaptured)},
                    {"framesEncoded", js(env, stats.framesEncoded)},
                    {"bytesEncoded", js(env, stats.bytesEncoded)},
                    {"encodeMsP50", js(env, stats.encodeMsP50)},
                    {"encodeMsP99", js(env, stats.encodeMsP99)},
                    {"captureToSendMsP50", js(env, stats.captureToSendMsP50)},
                    {"captureToSendMsP99", js(env, stats.captureToSendMsP99)},
                    {"drops", make(env, {{"capture", js(env, stats.drops.capture)},
                                         {"queue", js(env, stats.drops.queue)},
                                         {"encoder", js(env, stats.drops.encoder)},
                                         {"send", js(env, stats.drops.send)},
                                         {"network", js(env, stats.drops.network)}})},
                    {"keyFrames", make(env, {{"start", count(KeyFrameReason::start)},
                                             {"join", count(KeyFrameReason::join)},
                                             {"pli", count(KeyFrameReason::pli)},
                                             {"drop", count(KeyFrameReason::drop)},
                                             {"request", count(KeyFrameReason::request)},
                                             {"unasked", count(KeyFrameReason::unasked)}})},
                    {"largestFrameBytes", js(env, stats.largestFrameBytes)},
                    {"framesDirect", js(env, stats.framesDirect)},
                    {"isDirect", Napi::Boolean::New(env, stats.isDirect)},
                    {"choosesMoment", Napi::Boolean::New(env, stats.choosesMoment)},
                    {"audioPackets", js(env, stats.audioPackets)},
                    {"inputEvents", js(env, stats.inputEvents)},
                    {"inputRejected", js(env, stats.inputRejected)},
                    {"gamepads", gamepadsToJs(env, stats.gamepads)},
                    {"gamepadPlayers", playersToJs(env, stats.gamepadPlayers)},
                    {"ages", make(env, {{"captured", js(env, stats.ages.captured)},
                                        {"encoded", js(env, stats.ages.encoded)},
                                        {"sent", js(env, stats.ages.sent)}})},
                    {"second", make(env, {{"framesEncoded", js(env, stats.second.framesEncoded)},
                                          {"bytesEncoded", js(env, stats.second.bytesEncoded)},
                                          {"framesMissed", js(env, stats.second.framesMissed)},
                                          {"keyFrames", js(env, stats.second.keyFrames)}})},
                    {"eventsDropped", js(env, eventsDropped)}});
}

}  // namespace nestri::binding
