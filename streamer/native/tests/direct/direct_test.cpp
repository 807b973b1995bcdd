// SPDX-License-Identifier: Apache-2.0
// Direct frames from a real OpenGL game to the encoder's slot. NESTRI_SEED=n repeats or varies the seeded test.

#include "capture/direct/direct_link.h"
#include "room.h"

#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <fstream>
#include <functional>
#include <random>

using namespace nestri;
using namespace nestri::test;

namespace {

constexpr uint32_t kDialogRgb = 0xF0F0F0;
constexpr FrameSize kScreen = DirectRoom::kScreen;

/// Every picture is a whole frame of the game, and none is older than the one before it.
void checkPictures(DirectRoom& room) {
  unsigned newest = 0;
  for (const Picture& picture : room.takePictures()) {
    REQUIRE(showsScene(picture));
    REQUIRE(picture.number() >= newest);
    newest = picture.number();
  }
}

std::string tell(DirectRoom& room, int signal) {
  room.game->signal(signal);
  return room.game->line();
}

/// Covers the pixels from (30, 20) to (49, 35).
xcb_window_t openDialog(DirectRoom& room) {
  const xcb_window_t dialog = xcb_generate_id(room.x11);
  xcb_create_window(room.x11, 0, dialog, room.root, 30, 20, 20, 16, 0, XCB_WINDOW_CLASS_INPUT_OUTPUT, 0,
                    XCB_CW_BACK_PIXEL, &kDialogRgb);
  xcb_map_window(room.x11, dialog);
  room.sync();
  return dialog;
}

bool showsDialog(const Picture& picture) {
  return hasColour(picture, 40, 28, kDialogRgb);
}

void closeDialog(DirectRoom& room, xcb_window_t dialog) {
  xcb_destroy_window(room.x11, dialog);
  room.sync();
  CHECK(room.shows([](const Picture& picture) { return !showsDialog(picture); }));
}

void showDialog(DirectRoom& room) {
  const xcb_window_t dialog = openDialog(room);
  CHECK(room.shows(showsDialog));
  // Long enough for a check, which must fail.
  std::this_thread::sleep_for(std::chrono::milliseconds(900));
  CHECK_FALSE(room.counters.isDirect);
  CHECK(room.shows(showsDialog));
  closeDialog(room, dialog);
  checkPictures(room);
}

/// The game draws nothing more, so the frame behind the dialog never reaches the X server by a swap.
void showModalDialog(DirectRoom& room) {
  const unsigned last = std::stoul(tell(room, SIGUSR1));
  const xcb_window_t dialog = openDialog(room);
  CHECK(room.shows([&](const Picture& picture) { return showsDialog(picture) && picture.number() == last; }));
  REQUIRE(tell(room, SIGUSR1) == "continues");
  closeDialog(room, dialog);
  checkPictures(room);
}

void restartCaptureOfStillGame(DirectRoom& room) {
  const unsigned last = std::stoul(tell(room, SIGUSR1));
  room.startCapture();
  CHECK(room.shows([&](const Picture& picture) { return picture.number() == last; }));
  REQUIRE(tell(room, SIGUSR1) == "continues");
  checkPictures(room);
}

/// The successor of a change of format reads the screen, and may then fail.
void startSuccessor(DirectRoom& room) {
  const auto successor = DirectPort::open(room.socket());
  const unsigned old = room.numberOnScreen();
  CHECK(eventually([&] { return !room.counters.isDirect && room.numberOnScreen() > old + DirectRoom::kFps * 2; }));
  checkPictures(room);
}

void readFrontBuffer(DirectRoom& room) {
  CHECK(tell(room, SIGUSR2) == "the front buffer is right");
  checkPictures(room);
}

void resize(DirectRoom& room, FrameSize size) {
  const std::array values{size.widthPx, size.heightPx};
  xcb_configure_window(room.x11, room.window, XCB_CONFIG_WINDOW_WIDTH | XCB_CONFIG_WINDOW_HEIGHT, values.data());
  room.sync();
  room.framing.set(kScreen, Viewport{0, 0, size, kScreen});
  CHECK(room.shows([&](const Picture& picture) { return picture.size == size && showsScene(picture); }));
}

/// After these, the game is at fault for what was shown, or it had no window.
void recover(DirectRoom& room) {
  REQUIRE(room.goesDirect());
  CHECK(room.shows(showsScene));
  room.takePictures();
}

void resizeTwice(DirectRoom& room, std::mt19937& random) {
  resize(room, {96 + static_cast<int>(random() % 60), 60 + static_cast<int>(random() % 30)});
  recover(room);
  resize(room, kScreen);
  recover(room);
}

void killGame(DirectRoom& room) {
  room.game->stop();
  CHECK(room.shows([](const Picture& picture) { return hasColour(picture, 0, 20, 0); }));
  room.startGame();
  recover(room);
}

void restartVideo(DirectRoom& room) {
  room.game->signal(SIGTERM);
  room.readWindow();
  recover(room);
}

void corrupt(DirectRoom& room) {
  for (int times = 0; times < 10; ++times) {
    tell(room, SIGHUP);
    CHECK(room.shows([](const Picture& picture) { return picture.size == kScreen; }));
  }
  closeDialog(room, openDialog(room));
  recover(room);
}

/// Takes an offer as the preloaded library does, and returns the shared memory.
Descriptor takeOffer(int socket, const std::string& path) {
  sockaddr_un address{.sun_family = AF_UNIX};
  path.copy(address.sun_path, sizeof address.sun_path - 1);
  REQUIRE(connect(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0);
  direct::Offer offer{};
  iovec data{&offer, sizeof offer};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(int))> control{};
  msghdr message{.msg_iov = &data, .msg_iovlen = 1, .msg_control = control.data(), .msg_controllen = control.size()};
  REQUIRE(recvmsg(socket, &message, 0) == sizeof offer);
  return Descriptor(*reinterpret_cast<int*>(control.data() + CMSG_LEN(0)));
}

}  // namespace

TEST_CASE("direct frames survive dialogs, resizes, kills and corrupt memory in any order") {
  const char* const chosen = std::getenv("NESTRI_SEED");
  const unsigned seed = chosen == nullptr ? 1 : std::stoul(chosen);
  std::mt19937 random(seed);
  DirectRoom room(random() % 2 == 0 ? "I420" : "NV12");
  const auto resizeAtRandom = [&](DirectRoom& in) { resizeTwice(in, random); };
  std::vector<std::pair<std::string, std::function<void(DirectRoom&)>>> steps{
      {"dialog", showDialog},     {"modal dialog", showModalDialog}, {"new capture", restartCaptureOfStillGame},
      {"resize", resizeAtRandom}, {"front buffer", readFrontBuffer}, {"new display", restartVideo},
      {"kill", killGame},         {"corrupt memory", corrupt},       {"successor", startSuccessor},
  };
  std::ranges::shuffle(steps, random);
  room.startGame();
  recover(room);
  for (const auto& step : steps) {
    INFO("seed ", seed, ", step ", step.first);
    // After a second, the next attempt follows without a long pause.
    REQUIRE(room.goesDirect(DirectRoom::kFps + random() % 5));
    step.second(room);
  }
  REQUIRE(room.goesDirect());
  checkPictures(room);
  CHECK(room.log.all<ErrorEvent>().empty());
}

TEST_CASE("a direct frame equals a captured one, with the pointer, and leaves the X server's screen alone") {
  DirectRoom room;
  room.startGame();
  const xcb_font_t font = xcb_generate_id(room.x11);
  const xcb_cursor_t arrow = xcb_generate_id(room.x11);
  xcb_open_font(room.x11, font, 6, "cursor");
  xcb_create_glyph_cursor(room.x11, arrow, font, font, 68, 69, 0xFFFF, 0x8000, 0, 0, 0, 0xFFFF);
  xcb_change_window_attributes(room.x11, room.window, XCB_CW_CURSOR, &arrow);
  xcb_warp_pointer(room.x11, 0, room.root, 0, 0, 0, 0, 41, 23);
  room.sync();
  REQUIRE(room.goesDirect());
  const unsigned swapped = room.numberOnScreen();
  CHECK(room.shows([&](const Picture& picture) { return picture.number() > swapped + 5; }));
  CHECK(room.numberOnScreen() == swapped);

  // Of the same game without a card, which stays on the X server.
  const Picture direct = room.takePictures().back();
  room.startGame("llvmpipe");
  xcb_change_window_attributes(room.x11, room.window, XCB_CW_CURSOR, &arrow);
  room.sync();
  REQUIRE(room.shows([&](const Picture& picture) { return showsScene(picture) && picture.number() > 45; }));
  CHECK_FALSE(room.counters.isDirect);
  const Picture captured = room.takePictures().back();
  CHECK_FALSE(hasColour(direct, 43, 28, sceneOf(0, 1, 1)[0].rgb));
  // The other quarters and the bars depend on the frame's number.
  int worst = 0;
  for (int y = kBarRowsPx; y < kScreen.heightPx / 2 - 2; ++y) {
    for (int x = 0; x < kScreen.widthPx; ++x) {
      for (size_t part = 0; part < 3; ++part)
        worst = std::max(worst, std::abs(direct.at(x, y)[part] - captured.at(x, y)[part]));
    }
  }
  // Chroma under the pointer's edge is blended with the mean of four pixels.
  CHECK(worst <= 2);
}

TEST_CASE("a frame that is painted onto the screen keeps its colours") {
  const direct::Offer size{16, 2};
  for (uint32_t rgb = 0; rgb <= 0xFFFFFF; rgb += 54'321) {
    const std::vector<uint32_t> pixels(16, rgb);
    const auto* const row = reinterpret_cast<const uint8_t*>(pixels.data());
    std::vector<uint8_t> bytes(size.frameBytes());
    convertRowsPlainly({row, row, 16, &bytes[0], &bytes[16], &bytes[32], &bytes[40]});
    const uint32_t painted = toBgrx({bytes.data(), size}).back();
    INFO(std::hex, pixels[0], " became ", painted);
    for (const int shift : {0, 8, 16})
      REQUIRE(std::abs(static_cast<int>(painted >> shift & 0xFF) - static_cast<int>(pixels[0] >> shift & 0xFF)) <= 3);
  }
}

TEST_CASE("a game cannot shrink the shared memory, pass a check with other pixels, or hold the next game off") {
  DirectRoom room;
  const Descriptor silent(socket(AF_UNIX, SOCK_STREAM, 0));
  const Descriptor memory = takeOffer(silent.get(), room.socket());
  CHECK(ftruncate(memory.get(), 0) != 0);
  CHECK(fcntl(memory.get(), F_ADD_SEALS, F_SEAL_FUTURE_WRITE) != 0);
  const Descriptor lying(socket(AF_UNIX, SOCK_STREAM, 0));
  takeOffer(lying.get(), room.socket());
  const std::string flood = std::string(10'000, direct::kFrame) + direct::kCheck;
  CHECK(send(lying.get(), flood.data(), flood.size(), MSG_NOSIGNAL) > 0);
  char answer = 0;
  CHECK(recv(lying.get(), &answer, 1, 0) <= 0);
  CHECK(room.counters.framesDirect == 0);
}

TEST_CASE("the encoder follows no link that a game has put in the place of its socket or of the socket's folder") {
  std::string folder = "/tmp/nestri-direct-XXXXXX";
  REQUIRE(mkdtemp(folder.data()) != nullptr);
  std::ofstream(folder + "/save") << "kept";
  std::filesystem::create_directory_symlink(folder, folder + "/link");
  std::filesystem::create_symlink("save", folder + "/d");
  CHECK_FALSE(DirectPort::open(folder + "/link/save"));
  CHECK(DirectPort::open(folder + "/d").value().listener() >= 0);
  CHECK(std::filesystem::file_size(folder + "/save") == 4);
  std::filesystem::remove_all(folder);
}
