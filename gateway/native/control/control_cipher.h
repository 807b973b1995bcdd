// SPDX-License-Identifier: Apache-2.0
// Encrypts and decrypts the messages of the control stream, and refuses forged and replayed ones. Pure.
#pragma once

#include "cipher.h"

#include <algorithm>
#include <bitset>
#include <optional>

namespace nestri::gateway {

enum class MessageType : uint16_t {
  goodbye = 0x0109,
  rumble = 0x010b,
  probe = 0x0200,
  input = 0x0206,
  invalidateFrames = 0x0301,
  keyFrame = 0x0302,
  loss = 0x5502,
};

struct Message {
  MessageType type;
  Data body;
};

class ControlCipher {
 public:
  enum Side : uint8_t { host = 'H', client = 'C' };
  /// Channels overtake each other: a resent key press may be seconds of mouse motion late.
  static constexpr uint32_t kWindow = 8192;

  ControlCipher(const Key& key, Side side) : cipher_(EVP_aes_128_gcm(), key), side_(side) {}

  Data seal(const Message& message) {
    Data packet(kBodyAt + message.body.size());
    storeLe16(&packet[0], kEncrypted);
    storeLe16(&packet[2], packet.size() - 4);
    storeLe32(&packet[4], sent_);
    storeLe16(&packet[kTypeAt], static_cast<uint16_t>(message.type));
    storeLe16(&packet[kTypeAt + 2], message.body.size());
    std::ranges::copy(message.body, packet.begin() + kBodyAt);
    cipher_.seal(nonceOf(sent_++, side_).data(), std::span(packet).subspan(kTagAt));
    return packet;
  }

  /// Returns each authentic message of the other side once.
  std::optional<Message> open(Data packet) {
    if (packet.size() < kBodyAt || loadLe16(&packet[0]) != kEncrypted || loadLe16(&packet[2]) != packet.size() - 4)
      return std::nullopt;
    const uint32_t counter = loadLe32(&packet[4]);
    const bool isReplayed = counter <= newest_ && (newest_ - counter >= kWindow || seen_[newest_ - counter]);
    const auto nonce = nonceOf(counter, side_ == host ? client : host);
    if (isReplayed || !cipher_.open(nonce.data(), std::span(packet).subspan(kTagAt)))
      return std::nullopt;
    if (counter > newest_) {
      seen_ <<= counter - newest_;
      newest_ = counter;
    }
    seen_[newest_ - counter] = true;
    return Message{MessageType{loadLe16(&packet[kTypeAt])}, {packet.begin() + kBodyAt, packet.end()}};
  }

 private:
  static constexpr uint16_t kEncrypted = 1;
  static constexpr int kTagAt = 8, kTypeAt = 24, kBodyAt = 28;

  static std::array<uint8_t, 12> nonceOf(uint32_t counter, Side sender) {
    std::array<uint8_t, 12> nonce{};
    storeLe32(nonce.data(), counter);
    nonce[10] = sender;
    nonce[11] = 'C';
    return nonce;
  }

  Cipher cipher_;
  Side side_;
  uint32_t sent_ = 0;
  uint32_t newest_ = 0;
  /// By distance from `newest_`.
  std::bitset<kWindow> seen_;
};

}  // namespace nestri::gateway
