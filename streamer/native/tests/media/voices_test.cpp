// SPDX-License-Identifier: Apache-2.0
// Players' microphones. A FIFO replaces the sound server: opening it blocks until the other end is opened.

#include <doctest/doctest.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cstdlib>
#include <filesystem>
#include <string>

#include "audio/voices.h"

using namespace nestri;

TEST_CASE("nobody waits for a sound server that takes its time, and what was said meanwhile is heard") {
  std::string folder = "/tmp/nestri-voices-XXXXXX";
  REQUIRE(mkdtemp(folder.data()) != nullptr);
  const std::string server = folder + "/server";
  REQUIRE(mkfifo(server.c_str(), 0600) == 0);
  Voices voices("filesink buffer-mode=unbuffered location=" + server);
  const std::array<uint8_t, 3> packet{'a', 'b', 'c'};
  CHECK(voices.play("anna", packet));
  const int heard = open(server.c_str(), O_RDONLY);
  std::array<char, 8> bytes{};
  CHECK(read(heard, bytes.data(), bytes.size()) == 3);
  voices.leave("anna");
  CHECK(read(heard, bytes.data(), bytes.size()) == 0);
  close(heard);
  std::filesystem::remove_all(folder);
}
