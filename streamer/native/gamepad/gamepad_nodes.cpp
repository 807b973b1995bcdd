// SPDX-License-Identifier: Apache-2.0
// Gamepads as sockets in a folder, which the library in preload/ shows to games as /dev/input. A game that opens a
// gamepad connects to its socket and reads events in the kernel's format.

#include "gamepad_thread.h"

#include <fcntl.h>
#include <linux/joystick.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <cerrno>
#include <cstring>
#include <ctime>

namespace nestri {
namespace {

/// Events as programs of 64 and 32 bits have them.
constexpr size_t kEventBytes = 24;
constexpr size_t kSmallEventBytes = 16;
/// That a game may write at once.
constexpr size_t kMostEvents = 32;

struct SmallEvent {
  uint32_t seconds;
  uint32_t microseconds;
  uint16_t type;
  uint16_t code;
  int32_t value;
};
static_assert(sizeof(SmallEvent) == kSmallEventBytes && sizeof(input_event) == kEventBytes);

/// An axis as /dev/input/js* tells it: -32767..32767, with a dead zone (drivers/input/joydev.c).
int16_t corrected(const gamepads::Axis& axis, int32_t value) {
  const int64_t middle = (axis.maximum + axis.minimum) / 2;
  const int64_t half = (axis.maximum - axis.minimum) / 2 - 2 * axis.flat;
  const int64_t scale = (int64_t{1} << 29) / std::max<int64_t>(1, half);
  const int64_t beyond = value > middle + axis.flat   ? value - middle - axis.flat
                         : value < middle - axis.flat ? value - middle + axis.flat
                                                      : 0;
  return static_cast<int16_t>(std::clamp<int64_t>((scale * beyond) >> 14, -32767, 32767));
}

/// Somebody who has opened a node.
struct Reader {
  Reader(int given, bool old) : descriptor(given), isOld(old) {}
  ~Reader() { close(descriptor); }
  Reader(const Reader&) = delete;
  Reader& operator=(const Reader&) = delete;

  bool send(const void* bytes, size_t length) const {
    return ::send(descriptor, bytes, length, MSG_DONTWAIT | MSG_NOSIGNAL) == static_cast<ssize_t>(length);
  }

  bool sendEvent(uint16_t type, uint16_t code, int32_t value) const {
    timespec now{};
    clock_gettime(clock, &now);
    if (eventBytes == kSmallEventBytes) {
      const SmallEvent event{static_cast<uint32_t>(now.tv_sec), static_cast<uint32_t>(now.tv_nsec / 1'000), type, code,
                             value};
      return send(&event, sizeof(event));
    }
    input_event event{};
    event.input_event_sec = now.tv_sec;
    event.input_event_usec = now.tv_nsec / 1'000;
    event.type = type;
    event.code = code;
    event.value = value;
    return send(&event, sizeof(event));
  }

  bool sendOld(uint8_t type, int number, int16_t value) const {
    const js_event event{static_cast<uint32_t>(monotonicMs()), value, type, static_cast<uint8_t>(number)};
    return send(&event, sizeof(event));
  }

  /// What has changed between two states. Who reads too slowly misses some, is told so, and asks for the state.
  void sendChanges(const gamepads::State& before, const gamepads::State& now) {
    if (eventBytes == 0)
      return;
    if (isBehind && isOld) {
      isBehind = !sendState(now);
      return;
    }
    if (isBehind)
      isBehind = !(sendEvent(EV_SYN, SYN_DROPPED, 0) && sendEvent(EV_SYN, SYN_REPORT, 0));
    bool isTaken = !isBehind;
    for (int i = 0; i < gamepads::kButtonCount && isTaken; ++i) {
      const int value = static_cast<int>(now.buttons >> i & 1);
      if (value != static_cast<int>(before.buttons >> i & 1))
        isTaken = isOld ? sendOld(JS_EVENT_BUTTON, i, static_cast<int16_t>(value))
                        : sendEvent(EV_KEY, gamepads::kButtons[i], value);
    }
    for (int i = 0; i < gamepads::kAxisCount && isTaken; ++i) {
      const gamepads::Axis& axis = gamepads::kAxes[i];
      if (now.axes[i] != before.axes[i])
        isTaken =
            isOld ? sendOld(JS_EVENT_AXIS, i, corrected(axis, now.axes[i])) : sendEvent(EV_ABS, axis.code, now.axes[i]);
    }
    isBehind = !isTaken || (!isOld && !sendEvent(EV_SYN, SYN_REPORT, 0));
  }

  /// Readers of /dev/input/js* are told how everything is when they open it, or have missed something.
  bool sendState(const gamepads::State& state) const {
    bool isTaken = true;
    for (int i = 0; i < gamepads::kButtonCount; ++i)
      isTaken &= sendOld(JS_EVENT_BUTTON | JS_EVENT_INIT, i, static_cast<int16_t>(state.buttons >> i & 1));
    for (int i = 0; i < gamepads::kAxisCount; ++i)
      isTaken &= sendOld(JS_EVENT_AXIS | JS_EVENT_INIT, i, corrected(gamepads::kAxes[i], state.axes[i]));
    return isTaken;
  }

  const int descriptor;
  const bool isOld;
  /// Size of an event in that program; 0 = it has not said yet.
  size_t eventBytes = 0;
  clockid_t clock = CLOCK_REALTIME;
  bool isBehind = false;
  GamepadEffects effects;
};

class NodeGamepad : public PluggedGamepad {
 public:
  using Folder = std::string;

  static Result<std::unique_ptr<NodeGamepad>> plugIn(const Folder& folder, int number) {
    auto gamepad = std::make_unique<NodeGamepad>(folder, number);
    if (!gamepad->openState() || !gamepad->listenAs(false) || !gamepad->listenAs(true))
      return fail("ERR_GAMEPADS", "at " + folder + ": " + std::strerror(errno));
    return gamepad;
  }

  NodeGamepad(const Folder& folder, int number) : folder_(folder), number_(number) {}
  ~NodeGamepad() {
    for (const int node : nodes_)
      close(node);
    for (const bool isOld : {false, true})
      unlink(path(isOld).c_str());
    if (state_ != nullptr)
      munmap(state_, sizeof(gamepads::State));
    unlink(stateFile().c_str());
  }
  NodeGamepad(const NodeGamepad&) = delete;
  NodeGamepad& operator=(const NodeGamepad&) = delete;

  void move(const gamepads::State& state) {
    const gamepads::State before = *state_;
    if (before == state)
      return;
    *state_ = state;
    for (const auto& reader : readers_)
      reader->sendChanges(before, state);
  }

  int64_t service(int64_t nowMs, std::vector<pollfd>& sockets) {
    for (const bool isOld : {false, true}) {
      const int node = nodes_[isOld ? 1 : 0];
      if (const int reader = accept4(node, nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK); reader >= 0)
        readers_.push_back(std::make_unique<Reader>(reader, isOld));
      sockets.push_back({node, POLLIN, 0});
    }
    std::erase_if(readers_, [&](const auto& reader) {
      const bool isThere = handle(*reader, nowMs);
      if (isThere)
        sockets.push_back({reader->descriptor, POLLIN, 0});
      else
        motors.leave(&reader->effects);
      return !isThere;
    });
    return INT64_MAX;
  }

  [[nodiscard]] int readers() const { return static_cast<int>(readers_.size()); }

 private:
  [[nodiscard]] std::string path(bool isOld) const {
    return folder_ + (isOld ? "/js" : "/event") + std::to_string(number_);
  }
  [[nodiscard]] std::string stateFile() const { return folder_ + "/.state" + std::to_string(number_); }

  bool openState() {
    const int descriptor = open(stateFile().c_str(), O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    void* mapped = MAP_FAILED;
    if (descriptor >= 0 && ftruncate(descriptor, sizeof(gamepads::State)) == 0)
      mapped = mmap(nullptr, sizeof(gamepads::State), PROT_READ | PROT_WRITE, MAP_SHARED, descriptor, 0);
    if (descriptor >= 0)
      close(descriptor);
    state_ = mapped == MAP_FAILED ? nullptr : static_cast<gamepads::State*>(mapped);
    return state_ != nullptr;
  }

  bool listenAs(bool isOld) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    const std::string where = path(isOld);
    if (where.size() >= sizeof(address.sun_path))
      return false;
    std::memcpy(address.sun_path, where.c_str(), where.size());
    const int node = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    nodes_[isOld ? 1 : 0] = node;
    unlink(where.c_str());
    // Programs that saw the node before anybody listened try again when its rights change.
    return bind(node, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) == 0 && listen(node, 16) == 0 &&
           chmod(where.c_str(), 0660) == 0;
  }

  /// False when the reader has gone.
  bool handle(Reader& reader, int64_t nowMs) {
    std::array<uint8_t, kMostEvents * kEventBytes> bytes{};
    const ssize_t length = recv(reader.descriptor, bytes.data(), bytes.size(), 0);
    if (length <= 0)
      return length < 0 && errno == EAGAIN;
    if (length == static_cast<ssize_t>(gamepads::Request::kBytes)) {
      gamepads::Request request{};
      std::memcpy(&request, bytes.data(), sizeof(request));
      if (request.kind == gamepads::Request::greeting) {
        reader.eventBytes = request.value == kSmallEventBytes ? kSmallEventBytes : kEventBytes;
        if (reader.isOld)
          reader.isBehind = !reader.sendState(*state_);
      } else if (request.kind == gamepads::Request::clock) {
        reader.clock = request.value;
      } else {
        reader.effects.keep(request);
      }
      return true;
    }
    // Like the kernel: whole events, and as many as the game has written at once.
    const size_t step = reader.eventBytes;
    for (size_t end = step; step > 0 && end <= static_cast<size_t>(length); end += step) {
      struct {
        uint16_t type;
        uint16_t code;
        int32_t value;
      } event{};
      // Before it is a time, which games leave empty.
      std::memcpy(&event, &bytes[end - sizeof(event)], sizeof(event));
      if (event.type == EV_FF)
        reader.effects.handle(event.code, event.value, motors, nowMs);
    }
    return true;
  }

  const std::string& folder_;
  const int number_;
  std::array<int, 2> nodes_{-1, -1};
  gamepads::State* state_ = nullptr;
  std::vector<std::unique_ptr<Reader>> readers_;
};

}  // namespace

std::shared_ptr<Gamepads> openGamepadNodes(std::string folder, Gamepads::RumbleSink rumble,
                                           Gamepads::ErrorSink onError) {
  return std::make_shared<GamepadThread<NodeGamepad>>(std::move(folder), std::move(rumble), std::move(onError));
}

}  // namespace nestri
