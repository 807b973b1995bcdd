// SPDX-License-Identifier: Apache-2.0
// Hot-plug events for udev monitors. Only root may send to a uevent socket, so a game that creates one gets an epoll
// descriptor in its place. That holds the real socket and a connection to the runner, which announces gamepads. Socket
// calls fail on it with ENOTSOCK and are then repeated on what it holds, so other sockets cost nothing.
#pragma once

#include <sys/types.h>

namespace nestri::gamepads {

/// read() for a monitor. Fails with EINVAL if the descriptor is none.
ssize_t readMonitor(int descriptor, void* to, size_t wanted);

}  // namespace nestri::gamepads
