// SPDX-License-Identifier: Apache-2.0
// Reads and writes text over pipes, as the Wayland clipboard requires. `timeout` applies to each read or write, so a
// stuck program cannot block us.
#pragma once

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <string>
#include <string_view>

namespace nestri {

inline bool isPipeReady(int pipe, short events, std::chrono::milliseconds timeout) {
  pollfd end{pipe, events, 0};
  return poll(&end, 1, static_cast<int>(timeout.count())) > 0;
}

/// Closes the pipe in the end, which tells the reader that this was all.
inline void writeText(int pipe, std::string_view text, std::chrono::milliseconds timeout) {
  // Else a write of more than the pipe holds waits for the reader.
  fcntl(pipe, F_SETFL, O_NONBLOCK);
  while (!text.empty() && isPipeReady(pipe, POLLOUT, timeout)) {
    const ssize_t count = write(pipe, text.data(), text.size());
    if (count < 0 && errno != EAGAIN)
      break;
    text.remove_prefix(count < 0 ? 0 : static_cast<size_t>(count));
  }
  close(pipe);
}

/// Of a longer text a little more than `mostBytes`, so that it can be told. Closes the pipe.
inline std::string readText(int pipe, size_t mostBytes, std::chrono::milliseconds timeout) {
  std::string text;
  std::array<char, 4096> part{};
  while (text.size() <= mostBytes && isPipeReady(pipe, POLLIN, timeout)) {
    const ssize_t count = read(pipe, part.data(), part.size());
    if (count <= 0)
      break;
    text.append(part.data(), static_cast<size_t>(count));
  }
  close(pipe);
  return text;
}

}  // namespace nestri
