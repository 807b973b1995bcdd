// SPDX-License-Identifier: Apache-2.0

#include <doctest/doctest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <condition_variable>
#include <mutex>

#include "input/clipboard_thread.h"
#include "input/input_hub.h"
#include "messages.h"
#include "wayland/pipe_text.h"
#include "xvfb.h"

using namespace nestri;
using namespace std::chrono_literals;
using test::Bytes;
using test::Xvfb;

namespace {

/// Collects what was copied.
class Copies {
 public:
  Clipboard::OnCopied sink() {
    return [this](std::string text) {
      const std::scoped_lock lock(mutex_);
      texts_.push_back(std::move(text));
      changed_.notify_all();
    };
  }
  std::string next(std::chrono::milliseconds within = 2s) {
    std::unique_lock lock(mutex_);
    if (!changed_.wait_for(lock, within, [this] { return !texts_.empty(); }))
      return "(nothing)";
    std::string text = std::move(texts_.front());
    texts_.erase(texts_.begin());
    return text;
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<std::string> texts_;
};

/// A clipboard whose desktop is away.
class Lonely final : public ClipboardThread {
 public:
  Lonely() { start(); }
  ~Lonely() override { stop(); }
  std::atomic<int> tries{0};

 private:
  void serve() override { ++tries; }
};

Bytes part(std::string_view text, bool more, uint32_t seq) {
  Bytes bytes = test::header(0x0a, more ? 1 : 0, static_cast<uint16_t>(text.size()), seq);
  for (const char character : text)
    bytes.push_back(static_cast<uint8_t>(character));
  return bytes;
}

}  // namespace

TEST_CASE("what one program of an X server copies another one gets, also long texts of any script") {
  const Xvfb server;
  Copies first;
  Copies second;
  const auto one = openX11Clipboard(server.display(), first.sink());
  const auto other = openX11Clipboard(server.display(), second.sink());
  do {
    other->set("");
  } while (first.next(50ms) == "(nothing)");  // until both are connected
  for (const std::string& text : {std::string("Größe, μέγεθος, 大きさ, \U0001F3AE"), std::string(100'000, 'x')}) {
    one->set(text);
    CHECK(second.next() == text);
    other->set(text + "!");
    CHECK(first.next() == text + "!");
  }
}

TEST_CASE("a clipboard whose X server does not answer can be closed") {
  const Xvfb server;
  Copies copies;
  auto clipboard = openX11Clipboard(server.display(), copies.sink());
  clipboard->set("text");
  server.pause();
  clipboard->set("more");
  clipboard.reset();
  server.resume();
}

TEST_CASE("a server that was left is not waited for when it is reached at last, and no other one is cut off") {
  std::array<int, 2> ends{};
  REQUIRE(socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()) == 0);
  const auto canSend = [&] { return send(ends[0], "x", 1, MSG_NOSIGNAL) == 1; };
  AwaitedSocket server;
  server.use(ends[0]);
  server.use(-1);
  server.shut();
  CHECK(canSend());
  server.use(ends[0]);
  CHECK_FALSE(canSend());
  for (const int end : ends)
    close(end);
}

TEST_CASE("a clipboard looks for its desktop at leisure, also while a text waits for it") {
  Lonely clipboard;
  clipboard.set("text");
  CHECK(clipboard.tries.load() < 10);
}

TEST_CASE("a program that asks for a long text and does not read it is left") {
  std::array<int, 2> ends{};
  REQUIRE(pipe(ends.data()) == 0);
  writeText(ends[1], std::string(kMostClipboardBytes, 'x'), 1ms);
  const std::string part = readText(ends[0], kMostClipboardBytes, 1ms);
  CHECK(part.size() > 0);
  CHECK(part.size() < kMostClipboardBytes);
}

TEST_CASE("a text for the clipboard comes in parts, and one that is too long is refused") {
  InputHub hub(nullInjector());
  std::vector<std::string> texts;
  hub.use({.clipboard = [&](std::string text) { texts.push_back(std::move(text)); }, .voice = {}, .left = {}});
  CHECK(hub.handle("ann", part("Guten ", true, 1)));
  CHECK(hub.handle("bob", part("Hello", false, 1)));
  CHECK(hub.handle("ann", part("Tag", false, 2)));
  CHECK(texts == std::vector<std::string>{"Hello", "Guten Tag"});
  const std::string full(1024, 'x');
  uint32_t seq = 3;
  for (size_t bytes = 0; bytes < kMostClipboardBytes; bytes += full.size())
    CHECK(hub.handle("ann", part(full, true, seq++)));
  CHECK_FALSE(hub.handle("ann", part("x", false, seq)));
  CHECK(texts.size() == 2);
}

TEST_CASE("a room that takes no clipboard refuses it") {
  InputHub hub(nullInjector());
  CHECK_FALSE(hub.handle("ann", part("text", false, 1)));
}
