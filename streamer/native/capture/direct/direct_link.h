// SPDX-License-Identifier: Apache-2.0
// The encoder's side of direct frames (preload/drawing/direct_protocol.h). The game is untrusted, so no call waits for
// it, and only the encoder decides the size. For one thread.
#pragma once

#include "capture/loaded_library.h"
#include "direct_frame.h"
#include "native/base/error.h"

#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace nestri {

/// The socket to which games connect.
class DirectPort {
 public:
  /// Games can write the folder of `path`. Whatever has that name is removed.
  static Result<DirectPort> open(const std::string& path);

  /// The listening socket, or -1 while another port has the same folder. During a change of format, two encoder
  /// processes capture one screen, and direct frames for one would freeze the other's video.
  int listener();

 private:
  DirectPort(Descriptor folder, std::string name) : folder_(std::move(folder)), name_(std::move(name)) {}

  Descriptor folder_;
  std::string name_;
  std::optional<Descriptor> listener_;
};

/// One attempt of one game.
class DirectLink {
 public:
  struct News {
    bool isClosed = false;
    bool wantsCheck = false;
    bool hasFrame = false;
  };

  /// Offers frames of that size to the game that has waited longest. Null if none waits.
  static std::unique_ptr<DirectLink> accept(int listener, direct::Offer size);
  ~DirectLink();
  DirectLink(const DirectLink&) = delete;
  DirectLink& operator=(const DirectLink&) = delete;

  /// Becomes readable when there is news.
  [[nodiscard]] int socket() const { return socket_.get(); }
  News read();
  void approve();
  /// Afterwards, `newest()` is the last frame that the game does not show itself.
  void shut();
  /// Valid until the next call.
  DirectFrame newest();

 private:
  DirectLink(Descriptor socket, uint8_t* memory, direct::Offer size);

  Descriptor socket_;
  uint8_t* memory_;
  direct::Offer size_;
  uint32_t ownFrame_ = direct::kFirstOfEncoder;
};

}  // namespace nestri
