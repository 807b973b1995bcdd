// SPDX-License-Identifier: Apache-2.0
// How a test steers the drivers and sees their calls: through two files in the folder LIBVA_TEST_FOLDER. The variable
// has this prefix because launcher and sandbox pass it on.
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <csignal>
#include <cstdint>
#include <cstdlib>
#include <initializer_list>
#include <string>
#include <utility>

inline std::string inTestFolder(const std::string& name) {
  const char* folder = std::getenv("LIBVA_TEST_FOLDER");
  return std::string(folder == nullptr ? "/nonexistent" : folder) + "/" + name;
}

/// The content of a small file, or nothing.
inline std::string readText(int file) {
  std::string text(1024, '\0');
  const ssize_t size = pread(file, text.data(), text.size(), 0);
  text.resize(size < 0 ? 0 : size);
  return text;
}

/// The current value of a field of DriverSettings (../src/test-gpu.ts); empty if it is not set.
inline std::string setting(const std::string& name) {
  const int file = open(inTestFolder("settings").c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0)
    return "";
  const std::string lines = "\n" + readText(file);
  close(file);
  const size_t line = lines.find("\n" + name + "=");
  if (line == std::string::npos)
    return "";
  const size_t value = lines.find('=', line) + 1;
  return lines.substr(value, lines.find('\n', value) - value);
}

inline bool isOn(const std::string& name) {
  return setting(name) == "true";
}

/// Hangs or crashes if the setting of this name asks for it. Returns its value.
inline std::string hangOrCrash(const std::string& name) {
  constexpr useconds_t kPollUs = 100'000;
  std::string fault;
  while ((fault = setting(name)) == "hang")
    usleep(kPollUs);
  if (fault == "crash")
    std::abort();
  return fault;
}

/// Hangs or crashes if the test asks for it. Returns true if this frame must fail with an error.
inline bool injectFault() {
  return hangOrCrash("fault") == "error";
}

/// Appends one DriverCall as a line of JSON. In a sandbox the folder is read-only, and nothing is recorded.
inline void record(const std::string& call, std::initializer_list<std::pair<const char*, int64_t>> fields) {
  const int file = open(inTestFolder("calls.jsonl").c_str(), O_WRONLY | O_APPEND | O_CLOEXEC);
  if (file < 0)
    return;
  std::string line = R"({"call":")" + call + '"';
  for (const auto& [name, value] : fields)
    line += std::string(",\"") + name + "\":" + std::to_string(value);
  line += "}\n";
  [[maybe_unused]] const ssize_t written = write(file, line.data(), line.size());
  close(file);
}

/// The driver has read a frame straight from the GPU.
inline void recordImport(size_t bytes) {
  record("import", {{"pid", getpid()}, {"bytes", bytes}});
}

/// The client has mapped, uploaded or downloaded pixels.
inline void recordCpuAccess(size_t bytes) {
  record("cpuAccess", {{"pid", getpid()}, {"bytes", bytes}});
}
