// SPDX-License-Identifier: Apache-2.0
#include "window.h"

#include "input/menu_keys.h"
#include "native/base/bytes.h"

namespace nestri::view {
namespace {

/// Variables of the same names go before these.
constexpr std::pair<const char*, const char*> kHints[] = {
    // Without a list SDL prefers Xwayland, and at last draws where nobody sees it.
    {SDL_HINT_VIDEODRIVER, "wayland,x11,kmsdrm"},
    {SDL_HINT_APP_NAME, "Nestri"},
    {SDL_HINT_NO_SIGNAL_HANDLERS, "1"},
    {SDL_HINT_RENDER_SCALE_QUALITY, "linear"},
    {SDL_HINT_ALLOW_ALT_TAB_WHILE_GRABBED, "0"},
    {SDL_HINT_MOUSE_FOCUS_CLICKTHROUGH, "1"},
    {SDL_HINT_TOUCH_MOUSE_EVENTS, "0"},
    // Buttons by their place, on Nintendo's pads too.
    {SDL_HINT_GAMECONTROLLER_USE_BUTTON_LABELS, "0"},
};

}  // namespace

Window::Window(Events events, InputSender::Send send, Meter& meter)
    : events_(std::move(events)), meter_(meter), sender_([this, send](Channel channel, Bytes message) {
        if (!controls_.rules().isSeated || !send(channel, message))
          return false;
        // The room does not echo the window's size.
        if (static_cast<InputType>(message[0]) != InputType::screen)
          meter_.onPress(loadLe32(&message[4]));
        return true;
      }),
      controls_(*screen_, sender_, events_), gamepads_(sender_, events_) {}

Result<std::string> Window::open(ScreenOptions options, int maxFps) {
  if (thread_.joinable())
    return fail("ERR_WINDOW", "it was tried before");
  std::promise<Result<std::string>> promise;
  auto result = promise.get_future();
  thread_ = std::thread([this, options, maxFps, opened = std::move(promise)]() mutable {
    pthread_setname_np(pthread_self(), "window");
    for (const auto& [name, value] : kHints)
      SDL_SetHint(name, value);
    const auto output = SDL_Init(SDL_INIT_VIDEO) == 0 ? screen_->open(options) : fail("ERR_WINDOW", SDL_GetError());
    if (output) {
      alarm_.listenTo(screen_->window());
      if (SDL_DisplayMode mode; SDL_GetDesktopDisplayMode(SDL_GetWindowDisplayIndex(screen_->window()), &mode) == 0)
        events_("display",
                std::to_string(mode.w) + "x" + std::to_string(mode.h) + "@" + std::to_string(mode.refresh_rate));
      // An input method would keep keys for itself.
      SDL_StopTextInput();
      SDL_InitSubSystem(SDL_INIT_GAMECONTROLLER);
      if (const auto sound = speaker.open(); !sound)
        events_("sound-error", sound.error().message);
    }
    isOpen_ = output.has_value();
    opened.set_value(output);
    run(maxFps);
    microphone_.reset();
    screen_.reset();
    SDL_Quit();
  });
  return result.get();
}

void Window::close() {
  post([this] {
    const std::scoped_lock lock(mutex_);
    isOpen_ = false;
  });
  if (thread_.joinable())
    thread_.join();
}

void Window::run(int maxFps) {
  const int64_t intervalNs = maxFps > 0 ? 1'000'000'000 / maxFps : 0;
  int64_t dueNs = 0;
  int waitMs = 0;
  while (isOpen_) {
    alarm_.sleep(waitMs);
    for (SDL_Event event; SDL_PollEvent(&event) != 0;)
      handle(event);
    std::unique_lock lock(mutex_);
    auto tasks = std::exchange(tasks_, {});
    const int64_t nowNs = monotonicNs();
    SamplePtr frame = nowNs >= dueNs ? std::move(waiting_) : nullptr;
    const int dueMs = waiting_ ? static_cast<int>((dueNs - nowNs) / 1'000'000) + 1 : INT32_MAX;
    lock.unlock();
    for (Task& task : tasks)
      task();
    waitMs = std::clamp(controls_.tick(monotonicMs()), 0, dueMs);
    if (frame)
      dueNs = std::max(dueNs + intervalNs, nowNs + intervalNs / 2);
    if (std::exchange(isStale_, false) || frame)
      draw(std::move(frame));
  }
}

void Window::handle(const SDL_Event& event) {
  if (event.type == SDL_QUIT)
    events_("shortcut", "close");
  if (const char* key = menuKeyOf(event); key != nullptr && !controls_.rules().isSeated)
    events_("menu", key);
  // Rarely, because it only has to tell a player from an empty sofa.
  if (isByHand(event) && monotonicMs() >= nextTouchedMs_) {
    nextTouchedMs_ = monotonicMs() + 10'000;
    events_("touched", "");
  }
  isStale_ |= event.type == SDL_WINDOWEVENT;
  controls_.handle(event);
  gamepads_.handle(event);
}

void Window::draw(SamplePtr frame) {
  const bool isNew = frame != nullptr;
  const bool hasNewFormat = isNew && screen_->setFrame(std::move(frame));
  if (screen_->draw() && isNew)
    meter_.onShown(static_cast<int64_t>(GST_BUFFER_PTS(gst_sample_get_buffer(screen_->frame()))));
  // Afterwards: who hears of it looks at once whether pictures are shown.
  if (hasNewFormat) {
    const GstVideoInfo& format = screen_->format();
    events_("format", CharsPtr(g_strdup_printf("%dx%d %s", format.width, format.height, format.finfo->name)).get());
  }
}

void Window::wake() {
  if (isOpen_)
    alarm_.ring();
}

void Window::post(Task task) {
  const std::scoped_lock lock(mutex_);
  tasks_.push_back(std::move(task));
  wake();
}

void Window::show(SamplePtr frame) {
  const std::scoped_lock lock(mutex_);
  waiting_.swap(frame);
  wake();
}

void Window::setSurface(Surface surface) {
  post([this, surface] {
    screen_->setSurface(surface);
    isStale_ = true;
  });
}

void Window::setRules(InputRules rules) {
  post([this, rules] {
    listen(rules.hasMicrophone);
    controls_.setRules(rules);
  });
}

void Window::listen(bool wanted) {
  if (!wanted)
    return microphone_.reset();
  if (microphone_)
    return;
  const auto onPacket = [this](Bytes bytes) {
    post([this, packet = std::string(bytes.begin(), bytes.end())] { sender_.voice(packet); });
  };
  const auto onError = [this](std::string error) { events_("microphone-error", std::move(error)); };
  if (const auto opened = microphone_.emplace().open(onPacket, onError); !opened)
    onError(opened.error().message);
}

void Window::onNewConnection() {
  post([this] { sender_.resetState(); });
}

void Window::onMessage(Bytes message) {
  // An echo has no type, and the others are longer (packages/protocol/src/messages/input.ts, gamepad.ts and
  // clipboard.ts).
  if (message.size() == 8)
    meter_.onEcho(loadLe32(&message[0]), loadLe32(&message[4]));
  else if (message.size() > 8 && message[0] == 1)
    post([this, bytes = std::vector(message.begin(), message.end())] {
      gamepads_.rumble(bytes, controls_.rules().viewer);
    });
  else
    events_("copied", std::string(message.begin(), message.end()));
}

void Window::setClipboard(std::string text) {
  post([this, text] {
    if (controls_.rules().sharesClipboard && SDL_GetKeyboardFocus() != nullptr)
      SDL_SetClipboardText(text.c_str());
  });
}

std::string Window::clipboard() {
  return ask([] { return std::string(CPtr<char, &SDL_free>(SDL_GetClipboardText()).get()); });
}

Result<void> Window::screenshot(const std::string& path) {
  const SamplePtr frame = ask([this] { return screen_->shapedFrame(); });
  if (!frame)
    return fail("ERR_SCREENSHOT", "there is no frame yet");
  GError* raw = nullptr;
  const CapsPtr caps(gst_caps_from_string("image/png,pixel-aspect-ratio=1/1"));
  if (const SamplePtr png{gst_video_convert_sample(frame.get(), caps.get(), 5 * GST_SECOND, &raw)}) {
    withBytes(gst_sample_get_buffer(png.get()), [&](Bytes bytes) {
      g_file_set_contents(path.c_str(), reinterpret_cast<const char*>(bytes.data()), static_cast<gssize>(bytes.size()),
                          &raw);
    });
  }
  if (const ErrorPtr error{raw})
    return fail("ERR_SCREENSHOT", error->message);
  return {};
}

}  // namespace nestri::view
