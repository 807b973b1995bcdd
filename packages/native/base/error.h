// SPDX-License-Identifier: Apache-2.0
// The result type of fallible functions (C++ exceptions are disabled). An Error has a stable upper-case code for
// programs, and a message for people that includes the failing element's error text.
#pragma once

#include <expected>
#include <string>
#include <utility>

namespace nestri {

struct Error {
  std::string code;
  std::string message;
};

template <typename T>
using Result = std::expected<T, Error>;

/// Shorthand for the failing side of a Result.
[[nodiscard]] inline std::unexpected<Error> fail(std::string code, std::string message) {
  return std::unexpected(Error{std::move(code), std::move(message)});
}

}  // namespace nestri
