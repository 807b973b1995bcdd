// SPDX-License-Identifier: Apache-2.0
// OpenSSL's AES-128 in the two modes that Moonlight uses. For one thread.
#pragma once

#include "native/base/bytes.h"

#include <openssl/evp.h>

#include <array>
#include <cstdlib>
#include <memory>
#include <vector>

namespace nestri::gateway {

using Data = std::vector<uint8_t>;
using Key = std::array<uint8_t, 16>;

class Cipher {
 public:
  static constexpr size_t kTagBytes = 16;

  Cipher(const EVP_CIPHER* mode, const Key& key) {
    check(EVP_EncryptInit_ex(context_.get(), mode, nullptr, key.data(), nullptr));
  }

  /// GCM, with a nonce of 12 bytes. Encrypts in place what follows the first kTagBytes, and writes the tag there.
  void seal(const uint8_t* nonce, std::span<uint8_t> tagAndText) {
    check(run(true, nonce, tagAndText.subspan(kTagBytes), tagAndText.data() + kTagBytes));
    check(EVP_CIPHER_CTX_ctrl(context_.get(), EVP_CTRL_GCM_GET_TAG, kTagBytes, tagAndText.data()));
  }

  /// The inverse of seal(). Returns false if the tag is wrong.
  bool open(const uint8_t* nonce, std::span<uint8_t> tagAndText) {
    return run(false, nonce, tagAndText.subspan(kTagBytes), tagAndText.data() + kTagBytes, tagAndText.data());
  }

  /// CBC, with PKCS#7 padding.
  Data encrypt(const std::array<uint8_t, 16>& iv, Bytes text) {
    Data encrypted((text.size() / iv.size() + 1) * iv.size());
    check(run(true, iv.data(), text, encrypted.data()));
    return encrypted;
  }

 private:
  /// Only a broken OpenSSL fails to encrypt, and plain text must not leave then.
  static void check(int status) {
    if (status != 1)
      std::abort();
  }

  bool run(bool encrypts, const uint8_t* iv, Bytes from, uint8_t* to, uint8_t* expectedTag = nullptr) {
    EVP_CIPHER_CTX* context = context_.get();
    int written = 0;
    return EVP_CipherInit_ex(context, nullptr, nullptr, nullptr, iv, encrypts ? 1 : 0) == 1 &&
           EVP_CipherUpdate(context, to, &written, from.data(), static_cast<int>(from.size())) == 1 &&
           (encrypts || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_GCM_SET_TAG, kTagBytes, expectedTag) == 1) &&
           EVP_CipherFinal_ex(context, to + written, &written) == 1;
  }

  std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)> context_{EVP_CIPHER_CTX_new(), &EVP_CIPHER_CTX_free};
};

}  // namespace nestri::gateway
