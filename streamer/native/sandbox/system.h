// SPDX-License-Identifier: Apache-2.0
// What the stages of nestri-confine share. Each stage ends in exec or exit, which closes its descriptors, and any
// failed call ends it: half a sandbox must never run a game.
#pragma once

#include <sys/types.h>

#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace nestri::sandbox {

/// Prints `what` with the text of errno, and exits with status 1.
[[noreturn]] void die(const std::string& what);

/// Returns the result of a system call, or dies if it is negative.
int must(long result, const std::string& what);

/// Replaces this process. Exits with 127 if the program is missing, and with 126 if it cannot be run.
[[noreturn]] void execute(std::vector<std::string> command);

/// Creates or overwrites a file with one write, as the files of /proc require.
void writeFile(const std::string& path, std::string_view text);

/// A path that names exactly the file that `descriptor` has open.
std::string pathOf(int descriptor);

/// Reads a command line from left to right.
class Words {
 public:
  explicit Words(std::span<char*> words) : words_(words) {}

  /// Consumes the next word if it is `expected`.
  bool take(std::string_view expected);
  /// These three exit with status 64 if the command line does not continue that way.
  std::string next();
  unsigned long number();
  /// `--` and all words after it.
  std::vector<std::string> command();

 private:
  std::span<char*> words_;
};

/// A stopped child that keeps new namespaces alive while its parent opens them.
class NamespaceHolder {
 public:
  /// Returns when the child has run `setUp`. Exits if the child has died in it.
  explicit NamespaceHolder(const std::function<void()>& setUp);
  ~NamespaceHolder();
  NamespaceHolder(const NamespaceHolder&) = delete;
  NamespaceHolder& operator=(const NamespaceHolder&) = delete;

  [[nodiscard]] pid_t pid() const { return pid_; }
  /// The path of one of its files in /proc.
  [[nodiscard]] std::string file(const std::string& name) const;
  /// Opens its namespace of a kind, such as `net`.
  [[nodiscard]] int openNamespace(const std::string& kind) const;

 private:
  pid_t pid_;
};

}  // namespace nestri::sandbox
