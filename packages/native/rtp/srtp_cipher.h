// SPDX-License-Identifier: Apache-2.0
// Protects RTP packets by SRTP_AES128_CM_SHA1_80 (RFC 3711), the only profile that webrtcbin offers.
// For one thread.
#pragma once

#include "native/base/bytes.h"
#include "native/base/gst_ptr.h"

#include <openssl/evp.h>

#include <array>
#include <optional>

namespace nestri {

class SrtpCipher {
 public:
  static constexpr size_t kTagBytes = 10;

  /// Of the master key followed by the master salt. Nothing if they have another size.
  static std::optional<SrtpCipher> open(Bytes master);
  /// With the key that a connected webrtcbin has agreed on. Nothing if that is of another profile.
  static std::optional<SrtpCipher> forSending(GstElement* webrtc) { return of(webrtc, "dtlsenc", "encoder-key"); }
  static std::optional<SrtpCipher> forReceiving(GstElement* webrtc) { return of(webrtc, "dtlsdec", "decoder-key"); }

  /// Encrypts what follows the header, and fills the last kTagBytes of `packet`. `index` is the sequence number with
  /// its roll-overs: two packets with the same one would give each other away. False = it must not be sent.
  [[nodiscard]] bool protect(std::span<uint8_t> packet, size_t headerBytes, uint64_t index);
  /// The other way. False = the tag is wrong, and the packet is as it was.
  [[nodiscard]] bool unprotect(std::span<uint8_t> packet, size_t headerBytes, uint64_t index);

 private:
  using Block = std::array<uint8_t, 16>;

  SrtpCipher() = default;
  static std::optional<SrtpCipher> of(GstElement* bin, const char* factory, const char* property);
  bool addKeyStream(const Block& counter, std::span<uint8_t> bytes);
  bool crypt(std::span<uint8_t> covered, size_t headerBytes, uint64_t index);
  bool sign(Bytes covered, uint64_t index, uint8_t* tag);

  CPtr<EVP_CIPHER_CTX, &EVP_CIPHER_CTX_free> aes_;
  CPtr<EVP_MAC_CTX, &EVP_MAC_CTX_free> hmac_;
  Block salt_{};
};

}  // namespace nestri
