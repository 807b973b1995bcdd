// SPDX-License-Identifier: Apache-2.0
#include "answers.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/joystick.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

namespace nestri::gamepads {

int refuse(int reason) {
  errno = reason;
  return -1;
}

bool send(int descriptor, const Request& request) {
  return ::send(descriptor, &request, sizeof(request), MSG_NOSIGNAL) == static_cast<ssize_t>(sizeof(request));
}

namespace {

State stateOf(const Node& node) {
  State state;
  char path[128];
  snprintf(path, sizeof(path), "%s/.state%d", node.folder, node.number);
  const int file = open(path, O_RDONLY | O_CLOEXEC);
  if (file >= 0) {
    if (pread(file, &state, sizeof(state), 0) != static_cast<ssize_t>(sizeof(state)))
      state = State();
    close(file);
  }
  return state;
}

/// As much of `bytes` as the game has asked for; what follows is zero.
int answer(void* to, size_t wanted, const void* bytes, size_t length) {
  const size_t copied = length < wanted ? length : wanted;
  memcpy(to, bytes, copied);
  return static_cast<int>(copied);
}

class Bits {
 public:
  void set(unsigned bit) { bytes_[bit / 8] = static_cast<uint8_t>(bytes_[bit / 8] | 1U << bit % 8); }
  int reply(void* to, size_t wanted, unsigned highest) const { return answer(to, wanted, bytes_, highest / 8 + 1); }

 private:
  uint8_t bytes_[KEY_MAX / 8 + 1] = {};
};

int replyCapabilities(unsigned asked, void* to, size_t wanted) {
  Bits bits;
  switch (asked) {
    case 0:
      for (const uint16_t type : kTypes)
        bits.set(type);
      return bits.reply(to, wanted, EV_MAX);
    case EV_KEY:
      for (const uint16_t button : kButtons)
        bits.set(button);
      return bits.reply(to, wanted, KEY_MAX);
    case EV_ABS:
      for (const Axis& axis : kAxes)
        bits.set(axis.code);
      return bits.reply(to, wanted, ABS_MAX);
    case EV_FF:
      for (const uint16_t effect : kEffects)
        bits.set(effect);
      return bits.reply(to, wanted, FF_MAX);
    default:
      return bits.reply(to, wanted, KEY_MAX);
  }
}

int replyKeys(const Node& node, void* to, size_t wanted) {
  Bits bits;
  const State state = stateOf(node);
  for (int i = 0; i < kButtonCount; ++i) {
    if ((state.buttons >> i & 1) != 0)
      bits.set(kButtons[i]);
  }
  return bits.reply(to, wanted, KEY_MAX);
}

int replyAxis(const Node& node, unsigned code, void* to) {
  for (int i = 0; i < kAxisCount; ++i) {
    if (kAxes[i].code != code)
      continue;
    const auto& [_, minimum, maximum, fuzz, flat] = kAxes[i];
    const input_absinfo info{stateOf(node).axes[i], minimum, maximum, fuzz, flat, 0};
    memcpy(to, &info, sizeof(info));
    return 0;
  }
  return refuse(EINVAL);
}

/// Takes an effect as far as two motors can play it.
int upload(int descriptor, ff_effect* effect) {
  // As many as the runner remembers for each who has opened the pad; a game that has more of them replaces its first.
  static int next = 0;
  Request request{};
  if (!takeEffect(*effect, request))
    return refuse(EINVAL);
  if (effect->id >= kMostEffects)
    return refuse(EINVAL);
  if (effect->id < 0)
    effect->id = static_cast<int16_t>(__atomic_fetch_add(&next, 1, __ATOMIC_RELAXED) % kMostEffects);
  request.value = static_cast<uint8_t>(effect->id);
  return send(descriptor, request) ? 0 : refuse(ENODEV);
}

int replyClock(int descriptor, int clock) {
  if (clock != CLOCK_REALTIME && clock != CLOCK_MONOTONIC && clock != CLOCK_BOOTTIME)
    return refuse(EINVAL);
  const Request request{Request::clock, static_cast<uint8_t>(clock), 0, 0, 0, 0, 0};
  return send(descriptor, request) ? 0 : refuse(ENODEV);
}

/// What programs ask of /dev/input/event* (linux/input.h). The size is part of a request's number, and differs between
/// programs of 32 and 64 bits, so kind and number decide.
int controlEvent(int descriptor, const Node& node, unsigned long request, void* argument) {
  const unsigned command = _IOC_NR(request);
  const size_t wanted = _IOC_SIZE(request);
  if (_IOC_DIR(request) == _IOC_READ && command >= _IOC_NR(EVIOCGBIT(0, 0)) && command < _IOC_NR(EVIOCGABS(0)))
    return replyCapabilities(command - _IOC_NR(EVIOCGBIT(0, 0)), argument, wanted);
  if (_IOC_DIR(request) == _IOC_READ && command >= _IOC_NR(EVIOCGABS(0)) && command <= _IOC_NR(EVIOCGABS(ABS_MAX)))
    return replyAxis(node, command - _IOC_NR(EVIOCGABS(0)), argument);
  switch (command) {
    case _IOC_NR(EVIOCGVERSION): {
      constexpr int version = EV_VERSION;
      return answer(argument, wanted, &version, sizeof(version)) > 0 ? 0 : refuse(EINVAL);
    }
    case _IOC_NR(EVIOCGID):
      return answer(argument, wanted, &kId, sizeof(kId)) > 0 ? 0 : refuse(EINVAL);
    case _IOC_NR(EVIOCGNAME(0)):
      return answer(argument, wanted, kName, sizeof(kName));
    case _IOC_NR(EVIOCGPHYS(0)): {
      char place[32];
      const int length = snprintf(place, sizeof(place), "nestri-%d/input0", node.number);
      return answer(argument, wanted, place, static_cast<size_t>(length) + 1);
    }
    case _IOC_NR(EVIOCGUNIQ(0)):
      return refuse(ENOENT);
    case _IOC_NR(EVIOCGKEY(0)):
      return replyKeys(node, argument, wanted);
    case _IOC_NR(EVIOCGPROP(0)):
    case _IOC_NR(EVIOCGLED(0)):
    case _IOC_NR(EVIOCGSND(0)):
    case _IOC_NR(EVIOCGSW(0)):
      return Bits().reply(argument, wanted, INPUT_PROP_MAX);
    case _IOC_NR(EVIOCSFF):
      return upload(descriptor, static_cast<ff_effect*>(argument));
    case _IOC_NR(EVIOCRMFF): {
      const Request erase{Request::erase, static_cast<uint8_t>(reinterpret_cast<uintptr_t>(argument)), 0, 0, 0, 0, 0};
      return send(descriptor, erase) ? 0 : refuse(ENODEV);
    }
    case _IOC_NR(EVIOCGEFFECTS):
      return answer(argument, wanted, &kMostEffects, sizeof(kMostEffects)) > 0 ? 0 : refuse(EINVAL);
    case _IOC_NR(EVIOCGRAB):
    case _IOC_NR(EVIOCREVOKE):
      return 0;
    case _IOC_NR(EVIOCSCLOCKID):
      return replyClock(descriptor, *static_cast<int*>(argument));
    default:
      return refuse(EINVAL);
  }
}

/// What programs ask of /dev/input/js* (linux/joystick.h).
int controlOld(unsigned long request, void* argument) {
  const size_t wanted = _IOC_SIZE(request);
  switch (_IOC_NR(request)) {
    case _IOC_NR(JSIOCGVERSION): {
      constexpr uint32_t version = JS_VERSION;
      return answer(argument, wanted, &version, sizeof(version)) > 0 ? 0 : refuse(EINVAL);
    }
    case _IOC_NR(JSIOCGAXES):
      *static_cast<uint8_t*>(argument) = kAxisCount;
      return 0;
    case _IOC_NR(JSIOCGBUTTONS):
      *static_cast<uint8_t*>(argument) = kButtonCount;
      return 0;
    case _IOC_NR(JSIOCGNAME(0)):
      return answer(argument, wanted, kName, sizeof(kName));
    case _IOC_NR(JSIOCGAXMAP): {
      uint8_t codes[kAxisCount];
      for (int i = 0; i < kAxisCount; ++i)
        codes[i] = static_cast<uint8_t>(kAxes[i].code);
      return answer(argument, wanted, codes, sizeof(codes));
    }
    case _IOC_NR(JSIOCGBTNMAP):
      return answer(argument, wanted, kButtons, sizeof(kButtons));
    default:
      return refuse(EINVAL);
  }
}

}  // namespace

int control(int descriptor, const Node& node, unsigned long request, void* argument) {
  if (node.isOld != (_IOC_TYPE(request) == 'j'))
    return refuse(ENOTTY);
  return node.isOld ? controlOld(request, argument) : controlEvent(descriptor, node, request, argument);
}

}  // namespace nestri::gamepads
