// SPDX-License-Identifier: Apache-2.0
#include "system.h"

#include <fcntl.h>
#include <sys/wait.h>
#include <sysexits.h>
#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <csignal>
#include <cstdio>

namespace nestri::sandbox {
namespace {

[[noreturn]] void usage() {
  dprintf(STDERR_FILENO, "usage: nestri-confine mount|isolate|enter [OPTION ...] -- PROGRAM [ARGUMENT ...]\n");
  _exit(EX_USAGE);
}

}  // namespace

void die(const std::string& what) {
  std::perror(("nestri-confine: " + what).c_str());
  _exit(1);
}

int must(long result, const std::string& what) {
  if (result < 0)
    die(what);
  return static_cast<int>(result);
}

void execute(std::vector<std::string> command) {
  std::vector<char*> words;
  words.reserve(command.size() + 1);
  for (std::string& word : command)
    words.push_back(word.data());
  words.push_back(nullptr);
  execvp(words[0], words.data());
  const bool isMissing = errno == ENOENT;
  std::perror(words[0]);
  _exit(isMissing ? 127 : 126);
}

void writeFile(const std::string& path, std::string_view text) {
  const int file = must(open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0644), "cannot open " + path);
  must(write(file, text.data(), text.size()), "cannot write " + path);
  close(file);
}

std::string pathOf(int descriptor) {
  return "/proc/self/fd/" + std::to_string(descriptor);
}

bool Words::take(std::string_view expected) {
  if (words_.empty() || words_.front() != expected)
    return false;
  words_ = words_.subspan(1);
  return true;
}

std::string Words::next() {
  if (words_.empty())
    usage();
  std::string word = words_.front();
  words_ = words_.subspan(1);
  return word;
}

unsigned long Words::number() {
  const std::string word = next();
  unsigned long value = 0;
  if (std::from_chars(word.data(), word.data() + word.size(), value).ec != std::errc())
    usage();
  return value;
}

std::vector<std::string> Words::command() {
  if (!take("--") || words_.empty())
    usage();
  return {words_.begin(), words_.end()};
}

NamespaceHolder::NamespaceHolder(const std::function<void()>& setUp) : pid_(must(fork(), "cannot fork")) {
  if (pid_ == 0) {
    setUp();
    _exit(raise(SIGSTOP));
  }
  int status = 0;
  must(waitpid(pid_, &status, WUNTRACED), "cannot wait");
  if (!WIFSTOPPED(status))
    _exit(1);
}

NamespaceHolder::~NamespaceHolder() {
  kill(pid_, SIGKILL);
  waitpid(pid_, nullptr, 0);
}

std::string NamespaceHolder::file(const std::string& name) const {
  return "/proc/" + std::to_string(pid_) + "/" + name;
}

int NamespaceHolder::openNamespace(const std::string& kind) const {
  return must(open(file("ns/" + kind).c_str(), O_RDONLY | O_CLOEXEC), "cannot open the " + kind + " namespace");
}

}  // namespace nestri::sandbox
