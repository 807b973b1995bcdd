// SPDX-License-Identifier: Apache-2.0

#include "input_hub.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "clipboard.h"
#include "native/input/keymap.h"

namespace nestri {
namespace {

/// What may come over the unordered channel.
bool isMotion(InputType type) {
  return type == InputType::relative || type == InputType::absolute || type == InputType::gamepad ||
         type == InputType::voice;
}

/// What may come from a player who has neither keyboard nor mouse.
bool isGamepadMessage(InputType type) {
  return type == InputType::gamepad || type == InputType::unplug || type == InputType::voice ||
         type == InputType::release;
}

class NullInjector final : public InputInjector {
 public:
  void key(uint16_t, bool) override {}
  void button(uint16_t, bool) override {}
  void wheel(int, int) override {}
  void relative(int, int) override {}
  void absolute(uint16_t, uint16_t) override {}
  void locks(bool, bool) override {}
  void text(std::string_view) override {}
  void flush() override {}
};

}  // namespace

std::unique_ptr<InputInjector> nullInjector() {
  return std::make_unique<NullInjector>();
}

InputHub::InputHub(std::unique_ptr<InputInjector> injector, std::shared_ptr<GamepadDevices> gamepads,
                   const std::function<Clock::time_point()>& now)
    : injector_(std::move(injector)), gamepads_(std::move(gamepads)), now_(now ? now : &Clock::now) {
  if (!now)
    watcher_ = std::thread([this] { watch(); });
}

InputHub::~InputHub() {
  {
    const std::scoped_lock lock(mutex_);
    closing_ = true;
  }
  wake_.notify_all();
  if (watcher_.joinable())
    watcher_.join();
  releaseAll();
}

bool InputHub::handle(std::string_view viewer, std::span<const uint8_t> bytes) {
  const auto message = decodeInput(bytes);
  const std::scoped_lock lock(mutex_);
  Viewer* from = message ? viewerOf(viewer) : nullptr;
  if (from == nullptr) {
    rejected_.fetch_add(1, std::memory_order_relaxed);
    return false;
  }
  from->lastInputAt = now_();
  noteSeq(*from, *message);
  const bool applied = apply(viewer, *from, *message);
  flush();
  if (!applied) {
    rejected_.fetch_add(1, std::memory_order_relaxed);
    return false;
  }
  lastSeq_.store((uint64_t{1} << 32) | *from->newestSeq, std::memory_order_release);
  events_.fetch_add(1, std::memory_order_relaxed);
  return true;
}

void InputHub::use(Extras extras) {
  const std::scoped_lock lock(mutex_);
  extras_ = std::move(extras);
}

void InputHub::mapGamepads(GamepadMapping mapping) {
  const std::scoped_lock lock(mutex_);
  players_ = GamepadPlayers(gamepads_.inherited(), mapping);
  emulatorChord_ = EmulatorChord(mapping.menuKey);
  mapper_ = GamepadMapper(std::move(mapping));
}

void InputHub::setGamepadsOnly(std::vector<std::string> viewers) {
  const std::scoped_lock lock(mutex_);
  gamepadsOnly_ = std::move(viewers);
  for (const std::string& name : gamepadsOnly_) {
    if (const auto found = viewers_.find(name); found != viewers_.end())
      letGo(found->second);
  }
  flush();
}

void InputHub::setSeats(std::vector<SeatedPlayer> seats) {
  const std::scoped_lock lock(mutex_);
  players_.setSeats(std::move(seats));
  mapper_.follow(players_);
  gamepads_.follow(players_);
  flush();
}

void InputHub::setKeyboardLayout(const std::string& name) {
  const std::scoped_lock lock(mutex_);
  injector_->layout(name);
  flush();
}

std::vector<GamepadPlayer> InputHub::gamepadPlayers() {
  const std::scoped_lock lock(mutex_);
  return players_.list();
}

void InputHub::release(std::string_view viewer) {
  const std::scoped_lock lock(mutex_);
  players_.leave(viewer);
  gamepads_.leave(viewer);
  mapper_.leave(viewer);
  emulatorChord_.leave(viewer);
  if (extras_.left)
    extras_.left(viewer);
  if (const auto found = viewers_.find(viewer); found != viewers_.end()) {
    letGo(found->second);
    viewers_.erase(found);
  }
  flush();
}

void InputHub::releaseAll() {
  const std::scoped_lock lock(mutex_);
  for (auto& [name, viewer] : viewers_) {
    letGo(viewer);
    players_.leave(name);
    gamepads_.leave(name);
    mapper_.leave(name);
    emulatorChord_.leave(name);
  }
  viewers_.clear();
  flush();
}

void InputHub::releaseSilent() {
  const std::scoped_lock lock(mutex_);
  const auto now = now_();
  for (auto& [name, viewer] : viewers_) {
    if (now - viewer.lastInputAt >= kSilence)
      letGo(viewer);
  }
  gamepads_.releaseSilent(now);
  flush();
}

std::optional<uint32_t> InputHub::lastSeq() const {
  const uint64_t value = lastSeq_.load(std::memory_order_acquire);
  if (value == 0)
    return std::nullopt;
  return static_cast<uint32_t>(value);
}

/// The record of that viewer, made where there is none; nullptr where the table is full of viewers that hold something.
InputHub::Viewer* InputHub::viewerOf(std::string_view name) {
  const auto found = viewers_.find(name);
  if (found != viewers_.end())
    return &found->second;
  if (viewers_.size() >= kMaxViewers) {
    const auto idle = std::ranges::find_if(viewers_, [](const auto& entry) { return entry.second.held.empty(); });
    if (idle == viewers_.end())
      return nullptr;
    viewers_.erase(idle);
  }
  return &viewers_[std::string(name)];
}

/// Remembers the newest number of each kind. The reliable channel is ordered: a number that goes backwards on it means
/// that the page has been loaded anew and counts from its start.
void InputHub::noteSeq(Viewer& viewer, const InputMessage& message) {
  if (!isMotion(message.type)) {
    if (viewer.orderedSeq && isOlder(message.seq, *viewer.orderedSeq)) {
      letGo(viewer);
      viewer.newestSeq.reset();
      viewer.pointer = {};
    }
    viewer.orderedSeq = message.seq;
  }
  if (!viewer.newestSeq || isOlder(*viewer.newestSeq, message.seq))
    viewer.newestSeq = message.seq;
}

bool InputHub::apply(std::string_view name, Viewer& viewer, const InputMessage& message) {
  const bool hasKeys = std::ranges::find(gamepadsOnly_, name) == gamepadsOnly_.end();
  if (!isGamepadMessage(message.type) && !hasKeys)
    return false;
  if (message.type == InputType::gamepad && hasKeys)
    emulatorChord_.set(name, message.gamepadIndex, message.seq, message.gamepad.buttons, viewer.lastInputAt);
  switch (message.type) {
    case InputType::key:
      return isKeyCode(message.code) && press(viewer, message);
    case InputType::button:
      return isMouseButtonCode(message.code) && press(viewer, message);
    case InputType::held:
      return snapshot(viewer, message);
    case InputType::release:
      letGo(viewer);
      return true;
    case InputType::wheel:
      viewer.pointer.at(message.seq, *injector_, [&] { injector_->wheel(message.x, message.y); });
      return true;
    case InputType::relative:
      viewer.pointer.relative(message.seq, message.x, message.y, *injector_);
      return true;
    case InputType::total:
      viewer.pointer.total(message.seq, message.x, message.y, *injector_);
      return true;
    case InputType::absolute:
      viewer.pointer.absolute(message.seq, static_cast<uint16_t>(message.x), static_cast<uint16_t>(message.y),
                              *injector_);
      return true;
    case InputType::locks:
      injector_->locks(message.capsLock, message.numLock);
      return true;
    case InputType::text:
      injector_->text(message.text);
      return true;
    case InputType::clipboard:
      return takeClipboard(viewer, message);
    case InputType::voice:
      return extras_.voice &&
             extras_.voice(name, {reinterpret_cast<const uint8_t*>(message.text.data()), message.text.size()});
    case InputType::gamepad:
      return moveGamepad({.viewer = std::string(name), .index = message.gamepadIndex}, message, viewer.lastInputAt);
    case InputType::unplug: {
      const GamepadOwner owner{.viewer = std::string(name), .index = message.gamepadIndex};
      mapper_.unplug(name, message.gamepadIndex, message.seq);
      players_.unplug(owner);
      gamepads_.unplug(owner);
      return true;
    }
    case InputType::phase:
    case InputType::clock:
    case InputType::screen:
      return false;  // they concern the video; DataChannels handles them
  }
  return false;
}

/// False = there are too many mapped gamepads.
bool InputHub::moveGamepad(const GamepadOwner& owner, const InputMessage& message, Clock::time_point now) {
  players_.onState(owner, message.seq, message.gamepad);
  gamepads_.follow(players_);
  bool isTaken = true;
  if (const auto player = players_.playerOf(owner)) {
    if (const auto slot = players_.slotOf(*player))
      gamepads_.set(*slot, owner, message.seq, message.gamepad, now);
    else
      isTaken = mapper_.set(owner.viewer, owner.index, message.seq, message.gamepad, now);
  }
  mapper_.follow(players_);
  return isTaken;
}

/// Text comes in parts, in order. False = the room has no clipboard for players, or it is too long.
bool InputHub::takeClipboard(Viewer& viewer, const InputMessage& message) {
  if (!extras_.clipboard || viewer.clipboard.size() + message.text.size() > kMostClipboardBytes) {
    viewer.clipboard.clear();
    return false;
  }
  viewer.clipboard += message.text;
  if (!message.isPart)
    extras_.clipboard(std::exchange(viewer.clipboard, {}));
  return true;
}

/// Takes a key or button of a message, where the pointer was then. False = too many held.
bool InputHub::press(Viewer& viewer, const InputMessage& message) {
  bool isTaken = false;
  viewer.pointer.at(message.seq, *injector_, [&] { isTaken = set(viewer, message.code, message.pressed); });
  return isTaken;
}

/// Presses or releases one code for one viewer. False = too many held.
bool InputHub::set(Viewer& viewer, uint16_t code, bool pressed) {
  const auto found = std::ranges::find(viewer.held, code);
  const bool isHeld = found != viewer.held.end();
  if (isHeld == pressed)
    return true;  // a browser repeats keys, the X server does that itself
  if (pressed) {
    if (viewer.held.size() >= kMaxHeldCodes)
      return false;
    viewer.held.push_back(code);
  } else {
    viewer.held.erase(found);
  }
  hold(code, pressed);
  return true;
}

/// Adds or removes one holder of a code.
void InputHub::hold(uint16_t code, bool pressed) {
  if (pressed) {
    if (++holders_[code] == 1)
      inject(code, true);
    return;
  }
  const auto holders = holders_.find(code);
  if (--holders->second == 0) {
    holders_.erase(holders);
    inject(code, false);
  }
}

/// Ends each change: applies the mapped gamepads, sends everything to the desktop, and reschedules the thread.
void InputHub::flush() {
  const std::vector<uint16_t> before = std::exchange(mappedCodes_, mapper_.update(now_(), *injector_));
  if (const auto key = emulatorChord_.heldKey(now_()))
    mappedCodes_.push_back(*key);
  // In reverse, so that a modifier outlasts its key.
  for (const uint16_t code : std::views::reverse(before)) {
    if (std::ranges::find(mappedCodes_, code) == mappedCodes_.end())
      hold(code, false);
  }
  for (const uint16_t code : mappedCodes_) {
    if (std::ranges::find(before, code) == before.end())
      hold(code, true);
  }
  injector_->flush();
  if (const auto deadline = nextDeadline(); deadline && (!wakeAt_ || *deadline < *wakeAt_))
    wake_.notify_all();
}

/// Makes what the viewer holds equal to its snapshot: heals a press or release that was lost.
bool InputHub::snapshot(Viewer& viewer, const InputMessage& message) {
  const std::span<const uint16_t> codes(message.heldCodes.data(), message.heldCount);
  if (!std::ranges::all_of(codes, [](uint16_t code) { return isKeyCode(code) || isMouseButtonCode(code); }))
    return false;
  const std::vector<uint16_t> before = viewer.held;
  for (const uint16_t code : before) {
    if (std::ranges::find(codes, code) == codes.end())
      set(viewer, code, false);
  }
  for (const uint16_t code : codes)
    set(viewer, code, true);
  return true;
}

void InputHub::letGo(Viewer& viewer) {
  while (!viewer.held.empty())
    set(viewer, viewer.held.back(), false);
}

void InputHub::inject(uint16_t code, bool pressed) {
  if (isMouseButtonCode(code)) {
    injector_->button(code, pressed);
  } else {
    injector_->key(code, pressed);
  }
}

std::optional<InputHub::Clock::time_point> InputHub::nextDeadline() const {
  std::optional<Clock::time_point> next = gamepads_.nextDeadline();
  for (const auto other : {mapper_.nextDeadline(), emulatorChord_.nextDeadline()}) {
    if (other && (!next || *other < *next))
      next = other;
  }
  for (const auto& [name, viewer] : viewers_) {
    if (viewer.held.empty())
      continue;
    const auto deadline = viewer.lastInputAt + kSilence;
    if (!next || deadline < *next)
      next = deadline;
  }
  return next;
}

void InputHub::watch() {
  std::unique_lock lock(mutex_);
  while (!closing_) {
    const auto deadline = nextDeadline();
    wakeAt_ = deadline;
    if (!deadline) {
      wake_.wait(lock);
    } else if (wake_.wait_until(lock, *deadline) == std::cv_status::timeout) {
      lock.unlock();
      releaseSilent();
      lock.lock();
    }
  }
}

}  // namespace nestri
