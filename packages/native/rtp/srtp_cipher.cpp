// SPDX-License-Identifier: Apache-2.0
#include "srtp_cipher.h"

#include <openssl/core_names.h>
#include <openssl/crypto.h>

#include <algorithm>

namespace nestri {
namespace {

constexpr size_t kAesKeyBytes = 16;
constexpr size_t kSaltBytes = 14;
constexpr size_t kSha1Bytes = 20;

}  // namespace

std::optional<SrtpCipher> SrtpCipher::open(Bytes master) {
  SrtpCipher cipher;
  cipher.aes_.reset(EVP_CIPHER_CTX_new());
  const CPtr<EVP_MAC, &EVP_MAC_free> hmac(EVP_MAC_fetch(nullptr, OSSL_MAC_NAME_HMAC, nullptr));
  if (master.size() != kAesKeyBytes + kSaltBytes || !cipher.aes_ || !hmac)
    return std::nullopt;
  cipher.hmac_.reset(EVP_MAC_CTX_new(hmac.get()));

  const auto useKey = [&](const uint8_t* key) {
    return EVP_EncryptInit_ex(cipher.aes_.get(), EVP_aes_128_ctr(), nullptr, key, nullptr) == 1;
  };
  // RFC 3711, 4.3.
  const auto derive = [&](uint8_t label, std::span<uint8_t> zeros) {
    Block counter{};
    std::ranges::copy(master.subspan(kAesKeyBytes), counter.begin());
    counter[7] ^= label;
    return cipher.addKeyStream(counter, zeros);
  };
  std::array<uint8_t, kAesKeyBytes> aesKey{};
  std::array<uint8_t, kSha1Bytes> hmacKey{};
  char digest[] = OSSL_DIGEST_NAME_SHA1;
  const OSSL_PARAM sha1[] = {OSSL_PARAM_utf8_string(OSSL_MAC_PARAM_DIGEST, digest, sizeof(digest) - 1), OSSL_PARAM_END};
  const bool isReady = cipher.hmac_ && useKey(master.data()) && derive(0, aesKey) && derive(1, hmacKey) &&
                       derive(2, std::span(cipher.salt_).first(kSaltBytes)) && useKey(aesKey.data()) &&
                       EVP_MAC_init(cipher.hmac_.get(), hmacKey.data(), hmacKey.size(), sha1) == 1;
  return isReady ? std::optional(std::move(cipher)) : std::nullopt;
}

std::optional<SrtpCipher> SrtpCipher::of(GstElement* bin, const char* factory, const char* property) {
  // As the plugin numbers them; it has no header.
  constexpr guint kAes128Icm = 1;
  constexpr guint kHmacSha1Of80 = 2;
  GstBuffer* raw = nullptr;
  guint encryption = 0;
  guint authentication = 0;
  if (const ObjectPtr<GstElement> dtls = elementMadeBy(bin, factory))
    g_object_get(dtls.get(), property, &raw, "srtp-cipher", &encryption, "srtp-auth", &authentication, nullptr);
  std::optional<SrtpCipher> cipher;
  if (const BufferPtr key(raw); key && encryption == kAes128Icm && authentication == kHmacSha1Of80)
    withBytes(key.get(), [&](Bytes master) { cipher = open(master); });
  return cipher;
}

bool SrtpCipher::addKeyStream(const Block& counter, std::span<uint8_t> bytes) {
  int written = 0;
  return EVP_EncryptInit_ex(aes_.get(), nullptr, nullptr, nullptr, counter.data()) == 1 &&
         EVP_EncryptUpdate(aes_.get(), bytes.data(), &written, bytes.data(), static_cast<int>(bytes.size())) == 1;
}

/// RFC 3711, 4.1.1: the counter is source and index, under the salt.
bool SrtpCipher::crypt(std::span<uint8_t> covered, size_t headerBytes, uint64_t index) {
  Block counter{};
  std::copy_n(&covered[8], 4, &counter[4]);
  storeBe<6>(&counter[8], index);
  std::ranges::transform(counter, salt_, counter.begin(), std::bit_xor());
  return addKeyStream(counter, covered.subspan(headerBytes));
}

bool SrtpCipher::sign(Bytes covered, uint64_t index, uint8_t* tag) {
  uint8_t rollOvers[4];
  storeBe<4>(rollOvers, index >> 16);
  uint8_t digest[kSha1Bytes];
  size_t written = 0;
  if (EVP_MAC_init(hmac_.get(), nullptr, 0, nullptr) != 1 ||
      EVP_MAC_update(hmac_.get(), covered.data(), covered.size()) != 1 ||
      EVP_MAC_update(hmac_.get(), rollOvers, sizeof(rollOvers)) != 1 ||
      EVP_MAC_final(hmac_.get(), digest, &written, sizeof(digest)) != 1) {
    return false;
  }
  std::copy_n(digest, kTagBytes, tag);
  return true;
}

bool SrtpCipher::protect(std::span<uint8_t> packet, size_t headerBytes, uint64_t index) {
  const std::span<uint8_t> covered = packet.first(packet.size() - kTagBytes);
  return crypt(covered, headerBytes, index) && sign(covered, index, &packet[covered.size()]);
}

bool SrtpCipher::unprotect(std::span<uint8_t> packet, size_t headerBytes, uint64_t index) {
  const std::span<uint8_t> covered = packet.first(packet.size() - kTagBytes);
  uint8_t tag[kTagBytes];
  return sign(covered, index, tag) && CRYPTO_memcmp(tag, &packet[covered.size()], kTagBytes) == 0 &&
         crypt(covered, headerBytes, index);
}

}  // namespace nestri
