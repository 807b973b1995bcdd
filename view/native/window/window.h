// SPDX-License-Identifier: Apache-2.0
// The thread that owns SDL. It sleeps until there is input or a new frame, and shows the newest frame at once. Other
// threads call its methods after open().
#pragma once

#include "alarm.h"
#include "controls.h"
#include "input/gamepads.h"
#include "native/receive/meter.h"
#include "playback/sound.h"

#include <future>
#include <thread>

namespace nestri::view {

class Window {
 public:
  Window(Events events, InputSender::Send send, Meter& meter);

  /// Says what draws. `maxFps`: 0 = no limit.
  Result<std::string> open(ScreenOptions options, int maxFps);
  void close();

  void show(SamplePtr frame);
  void setSurface(Surface surface);
  void setRules(InputRules rules);
  void onNewConnection();
  /// What comes on the room's echo channel.
  void onMessage(Bytes message);
  void setClipboard(std::string text);
  std::string clipboard();
  /// Saves the picture as a PNG, at its own size and without panels.
  Result<void> screenshot(const std::string& path);

  Speaker speaker;

 private:
  using Task = std::move_only_function<void()>;

  void run(int maxFps);
  void handle(const SDL_Event& event);
  void draw(SamplePtr frame);
  void listen(bool wanted);
  void post(Task task);
  /// With the mutex.
  void wake();

  template <typename Question>
  auto ask(Question question) {
    std::packaged_task<decltype(question())()> task(std::move(question));
    auto answer = task.get_future();
    post(std::move(task));
    return answer.get();
  }

  const Events events_;
  Meter& meter_;
  std::thread thread_;

  std::mutex mutex_;
  std::atomic<bool> isOpen_{false};
  Alarm alarm_;
  std::vector<Task> tasks_;
  SamplePtr waiting_;

  // Of its own thread.
  std::optional<Screen> screen_{std::in_place};
  InputSender sender_;
  Controls controls_;
  Gamepads gamepads_;
  int64_t nextTouchedMs_ = 0;
  std::optional<Microphone> microphone_;
  bool isStale_ = false;
};

}  // namespace nestri::view
