// SPDX-License-Identifier: Apache-2.0
#include "x11_memory.h"

#include "native/base/bytes.h"

#include <fcntl.h>
#include <sys/ipc.h>
#include <sys/mman.h>
#include <sys/shm.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>
#include <string>
#include <utility>

namespace nestri {
namespace {

/// The server's file begins as a window dump, X11/XWDFile.h: 25 numbers, the most significant byte first.
constexpr size_t kDumpHeaderBytes = 100;
constexpr uint32_t kVersion = 7;
constexpr size_t kColourBytes = 12;
enum class Field { headerBytes = 0, version = 1, bitsPerPixel = 11, strideBytes = 12, colours = 19 };

uint32_t read(const uint8_t* file, Field field) {
  return loadBe32(file + static_cast<size_t>(field) * 4);
}

/// What follows the word `-fbdir` among those that the server was started with; empty where it was not.
std::string folderOf(xcb_connection_t* connection) {
  ucred server{};
  socklen_t bytes = sizeof(server);
  if (getsockopt(xcb_get_file_descriptor(connection), SOL_SOCKET, SO_PEERCRED, &server, &bytes) != 0 || server.pid <= 0)
    return {};
  std::ifstream arguments("/proc/" + std::to_string(server.pid) + "/cmdline", std::ios::binary);
  for (std::string argument; std::getline(arguments, argument, '\0');) {
    if (argument == "-fbdir" && std::getline(arguments, argument, '\0'))
      return argument;
  }
  return {};
}

}  // namespace

std::unique_ptr<X11Copy> X11Copy::make(size_t bytes) {
  const int id = shmget(IPC_PRIVATE, bytes, IPC_CREAT | 0600);
  if (id < 0)
    return nullptr;
  void* pixels = shmat(id, nullptr, 0);
  if (pixels == reinterpret_cast<void*>(-1)) {
    shmctl(id, IPC_RMID, nullptr);
    return nullptr;
  }
  return std::unique_ptr<X11Copy>(new X11Copy(id, static_cast<uint8_t*>(pixels), bytes));
}

X11Copy::~X11Copy() {
  forget();
  shmdt(pixels_);
}

void X11Copy::forget() {
  if (const int id = std::exchange(id_, -1); id >= 0)
    shmctl(id, IPC_RMID, nullptr);
}

std::unique_ptr<X11Framebuffer> X11Framebuffer::find(xcb_connection_t* connection, int number) {
  const std::string folder = folderOf(connection);
  if (folder.empty())
    return nullptr;
  const int file = open((folder + "/Xvfb_screen" + std::to_string(number)).c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0)
    return nullptr;
  struct stat info {};
  void* mapped = MAP_FAILED;
  if (fstat(file, &info) == 0 && info.st_size > static_cast<off_t>(kDumpHeaderBytes))
    mapped = mmap(nullptr, static_cast<size_t>(info.st_size), PROT_READ, MAP_SHARED, file, 0);
  close(file);
  if (mapped == MAP_FAILED)
    return nullptr;
  std::unique_ptr<X11Framebuffer> found(
      new X11Framebuffer(static_cast<const uint8_t*>(mapped), static_cast<size_t>(info.st_size)));
  return read(found->file_, Field::version) == kVersion ? std::move(found) : nullptr;
}

X11Framebuffer::X11Framebuffer(const uint8_t* file, size_t bytes)
    : file_(file), bytes_(bytes),
      offsetBytes_(read(file, Field::headerBytes) + size_t{read(file, Field::colours)} * kColourBytes),
      strideBytes_(static_cast<int>(read(file, Field::strideBytes))),
      bitsPerPixel_(static_cast<int>(read(file, Field::bitsPerPixel))) {}

X11Framebuffer::~X11Framebuffer() {
  munmap(const_cast<uint8_t*>(file_), bytes_);
}

bool X11Framebuffer::holds(int widthPx, int heightPx, int bitsPerPixel) const {
  return bitsPerPixel == bitsPerPixel_ && strideBytes_ >= widthPx * bitsPerPixel / 8 &&
         offsetBytes_ + static_cast<size_t>(strideBytes_) * static_cast<size_t>(heightPx) <= bytes_;
}

}  // namespace nestri
