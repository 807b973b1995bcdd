// SPDX-License-Identifier: Apache-2.0
#include "session.h"

#include "wayland/wayland_injector.h"
#include "x11/x11_injector.h"

#include <malloc.h>

#include <utility>

namespace nestri {
namespace {

double ageMs(const std::atomic<int64_t>& moment, int64_t now) {
  const int64_t at = moment.load(std::memory_order_relaxed);
  return at < 0 ? -1 : static_cast<double>(now - at) / 1e6;
}

}  // namespace

Session::Session(SessionOptions options, EventSink events)
    : options_(std::move(options)), events_(std::move(events)), audioSsrc_(g_random_int()),
      slot_(options_.framerateFps), voices_(options_.microphone) {}

Session::~Session() {
  close();
}

Result<void> Session::openInput() {
  std::unique_ptr<InputInjector> injector = nullInjector();
  if (const auto& input = options_.input) {
    auto opened = input->kind == InputOptions::Kind::wayland ? openWaylandInjector(input->display, input->layout)
                                                             : openX11Injector(input->display, input->focuses);
    if (!opened)
      return std::unexpected(opened.error());
    injector = inLetterbox(std::move(*opened), letterbox_);
  }
  auto gamepads = options_.gamepadsSocket.empty() ? nullptr : openGamepads();
  auto hub = std::make_shared<InputHub>(std::move(injector), gamepads);
  hub->mapGamepads(options_.gamepadMapping);
  hub->use(openExtras());
  const std::scoped_lock lock(mutex_);
  hub_ = std::move(hub);
  gamepads_ = std::move(gamepads);
  return {};
}

std::shared_ptr<GamepadClient> Session::openGamepads() {
  const auto rumble = [this](const Rumble& update) {
    if (const auto current = encoder())
      current->dataChannels().sendRumble(update);
  };
  return std::make_shared<GamepadClient>(options_.gamepadsSocket, rumble);
}

InputHub::Extras Session::openExtras() {
  InputHub::Extras extras;
  extras.voice = [this](std::string_view viewer, std::span<const uint8_t> packet) {
    return voices_.play(viewer, packet);
  };
  extras.left = [this](std::string_view viewer) { voices_.leave(viewer); };
  if (!options_.sharesClipboard || !options_.input)
    return extras;
  const auto onCopied = [this](const std::string& text) {
    events_(CopiedEvent{static_cast<int>(text.size())});
    const auto current = encoder();
    // What is too long stays in the room: half a text would be worse.
    if (current && text.size() <= kMostClipboardBytes)
      current->dataChannels().sendClipboard(text);
  };
  const auto& [kind, display, layout, focuses] = *options_.input;
  clipboard_ = kind == InputOptions::Kind::wayland ? openWaylandClipboard(display, onCopied)
                                                   : openX11Clipboard(display, onCopied);
  extras.clipboard = [this](std::string text) { clipboard_->set(std::move(text)); };
  return extras;
}

Result<void> Session::start() {
  if (producer_ || closed_)
    return fail("ERR_STATE", "the session was already started");
  // Returns what loading the program and probing encoders have left in the arenas.
  malloc_trim(0);
  if (auto opened = openInput(); !opened)
    return opened;
  producer_ = makeProducer({options_, *timeline_, slot_, *phase_, *framing_, counters_, events_});
  Result<void> result = producer_->start();
  if (result)
    result = startEncoder(options_.encoder);
  if (!result) {
    close();
    return result;
  }
  if (options_.audio) {
    audio_ = std::make_unique<AudioSource>(*options_.audio, audioSsrc_, *timeline_, counters_, events_,
                                           [this](GstSample* sample) {
                                             if (const auto current = encoder())
                                               current->pushAudio(sample);
                                             if (const auto old = oldEncoder())
                                               old->pushAudio(sample);
                                           });
    audio_->start();
  }
  return {};
}

Result<void> Session::startEncoder(const EncoderOptions& options) {
  auto made = EncoderPipeline::create(options, {.options = options_,
                                                .timeline = timeline_,
                                                .slot = slot_,
                                                .counters = counters_,
                                                .keyFrames = keyFrames_,
                                                .hub = hub_,
                                                .echo = echo_,
                                                .phase = phase_,
                                                .screens = screens_,
                                                .framing = framing_,
                                                .letterbox = letterbox_,
                                                .events = events_,
                                                .audioSsrc = audioSsrc_,
                                                .onSecondKeyFrameRequest = [this] { second_.requestKeyFrame(); }});
  if (!made)
    return std::unexpected(made.error());
  std::shared_ptr<EncoderPipeline> pipeline = std::move(*made);
  {
    const std::scoped_lock lock(mutex_);
    encoder_ = pipeline;
    if (bitrateKbps_)
      pipeline->setBitrate(*bitrateKbps_);
    if (isHalved_)
      pipeline->setHalved(true);
  }
  auto started = pipeline->start();
  if (!started) {
    pipeline.reset();
    stopEncoder();
  }
  return started;
}

void Session::stopEncoder() {
  second_.stop();
  leaveOldEncoder();
  // The last reference may be dropped by a caller of stats() or by audio: the pipeline is stopped here in any case.
  std::shared_ptr<EncoderPipeline> old;
  {
    const std::scoped_lock lock(mutex_);
    old = std::exchange(encoder_, nullptr);
  }
  if (old)
    old->stop();
}

Result<void> Session::setAnswer(const std::string& sdp) {
  const auto current = encoder();
  if (!current)
    return fail("ERR_STATE", "no encoder is running");
  return current->publisher().setAnswer(sdp, interrupt_);
}

Result<void> Session::restartEncoder(const EncoderOptions& options) {
  if (!producer_)
    return fail("ERR_STATE", "the session is not started");
  stopEncoder();
  return startEncoder(options);
}

Result<void> Session::replaceEncoder(const EncoderOptions& options) {
  if (!producer_)
    return fail("ERR_STATE", "the session is not started");
  leaveOldEncoder();
  {
    const std::scoped_lock lock(mutex_);
    oldEncoder_ = std::exchange(encoder_, nullptr);
    if (oldEncoder_)
      oldEncoder_->retire();
  }
  return startEncoder(options);
}

void Session::leaveOldEncoder() {
  std::shared_ptr<EncoderPipeline> old;
  {
    const std::scoped_lock lock(mutex_);
    old = std::exchange(oldEncoder_, nullptr);
  }
  if (!old)
    return;
  second_.leave(old->uplink());
  old->stop();
}

Result<void> Session::startSecond(const EncoderOptions& options) {
  const auto current = encoder();
  if (!current || !options_.offersSecondRendition)
    return fail("ERR_STATE", "no connection offers a second rendition");
  return second_.start(options, current->uplink());
}

void Session::setWatched(bool watched) {
  slot_.setWatched(watched);
  if (audio_)
    audio_->setCapturing(watched);
}

void Session::addInputStream(const std::string& viewer, int streamId) {
  const std::scoped_lock lock(mutex_);
  if (encoder_)
    encoder_->dataChannels().openInput(viewer, streamId);
}

void Session::removeInputStream(int streamId) {
  const std::scoped_lock lock(mutex_);
  if (encoder_)
    encoder_->dataChannels().closeInput(streamId);
}

void Session::close() {
  if (gamepads_)
    gamepads_->stop();
  stopEncoder();
  closed_ = true;
  audio_.reset();
  producer_.reset();
  slot_.clear();
  std::shared_ptr<InputHub> hub;
  {
    const std::scoped_lock lock(mutex_);
    hub = std::move(hub_);
    if (hub) {
      hub->use({});
      hub->releaseAll();
      lastInputEvents_ = hub->events();
      lastInputRejected_ = hub->rejected();
    }
  }
  clipboard_.reset();
  voices_.clear();
}

void Session::setBitrate(int bitrateKbps) {
  const std::scoped_lock lock(mutex_);
  bitrateKbps_ = bitrateKbps;
  if (encoder_)
    encoder_->setBitrate(bitrateKbps);
}

void Session::setHalved(bool halved) {
  slot_.setHalved(halved);
  const std::scoped_lock lock(mutex_);
  isHalved_ = halved;
  if (encoder_)
    encoder_->setHalved(halved);
}

void Session::setFraming(FrameSize stream, std::optional<Viewport> viewport) {
  framing_->set(stream, viewport);
}

void Session::requestKeyFrame(KeyFrameReason reason) {
  if (const auto current = encoder())
    current->requestKeyFrame(reason);
  // Loss on the way to the relay hits both renditions.
  if (reason == KeyFrameReason::drop)
    second_.requestKeyFrame();
}

void Session::setGamepadsOnly(std::vector<std::string> viewers) {
  const std::shared_ptr<InputHub> hub = inputHub();
  if (hub)
    hub->setGamepadsOnly(std::move(viewers));
}

void Session::setSeats(std::vector<SeatedPlayer> seats) {
  if (const auto hub = inputHub())
    hub->setSeats(std::move(seats));
}

void Session::setKeyboardLayout(const std::string& name) {
  if (const auto hub = inputHub())
    hub->setKeyboardLayout(name);
}

void Session::releaseInput(std::string_view viewer) {
  const std::shared_ptr<InputHub> hub = inputHub();
  if (hub)
    hub->release(viewer);
}

bool Session::injectInput(std::string_view viewer, std::span<const uint8_t> message) {
  const std::shared_ptr<InputHub> hub = inputHub();
  if (!hub || !hub->handle(viewer, message))
    return false;
  if (const auto seq = hub->lastSeq())
    echo_->injected(*seq, timeline_->now());
  return true;
}

void Session::interrupt() {
  interrupt_->trigger();
}

std::shared_ptr<InputHub> Session::inputHub() {
  const std::scoped_lock lock(mutex_);
  return hub_;
}

std::shared_ptr<EncoderPipeline> Session::encoder() {
  const std::scoped_lock lock(mutex_);
  return encoder_;
}

std::shared_ptr<EncoderPipeline> Session::oldEncoder() {
  const std::scoped_lock lock(mutex_);
  return oldEncoder_;
}

Stats Session::stats() {
  const int64_t now = timeline_->now();
  Stats stats;
  stats.framesCaptured = counters_.framesCaptured.load();
  stats.framesEncoded = counters_.framesEncoded.load();
  stats.bytesEncoded = counters_.bytesEncoded.load();
  const Percentiles encodeTimes = counters_.encodeTimes.take();
  const Percentiles sendTimes = counters_.captureToSendTimes.take();
  stats.encodeMsP50 = encodeTimes.p50;
  stats.encodeMsP99 = encodeTimes.p99;
  stats.captureToSendMsP50 = sendTimes.p50;
  stats.captureToSendMsP99 = sendTimes.p99;
  stats.drops.capture = counters_.passedOver.load();
  stats.drops.queue = slot_.overtaken();
  stats.drops.encoder = counters_.droppedByEncoder.load();
  stats.drops.send = counters_.droppedWhenSending.load();
  stats.drops.network = slot_.skipped();
  const auto keyFrames = keyFrames_.counts();
  std::copy(keyFrames.begin(), keyFrames.end(), stats.keyFrames);
  stats.largestFrameBytes = counters_.largestFrameBytes.load();
  stats.framesDirect = counters_.framesDirect.load();
  stats.isDirect = counters_.isDirect.load();
  stats.choosesMoment = counters_.choosesMoment.load();
  stats.audioPackets = counters_.audioPackets.load();
  std::shared_ptr<GamepadClient> gamepads;
  {
    const std::scoped_lock lock(mutex_);
    stats.inputEvents = hub_ ? hub_->events() : lastInputEvents_;
    stats.inputRejected = hub_ ? hub_->rejected() : lastInputRejected_;
    gamepads = gamepads_;
  }
  if (gamepads)
    stats.gamepads = gamepads->status();
  if (const auto hub = inputHub())
    stats.gamepadPlayers = hub->gamepadPlayers();
  stats.ages.captured = ageMs(counters_.lastCapturedAt, now);
  stats.ages.encoded = ageMs(counters_.lastEncodedAt, now);
  stats.ages.sent = ageMs(counters_.lastSentAt, now);
  stats.second = second_.stats();
  return stats;
}

}  // namespace nestri
