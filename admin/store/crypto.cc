#include "admin/store/crypto.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>

#include <algorithm>
#include <array>
#include <memory>

#include "slots/base/check.h"

namespace slotmesh::backup {
namespace {

using Cipher = std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)>;

const unsigned char* Unsigned(const char* bytes) {
  return reinterpret_cast<const unsigned char*>(bytes);
}
unsigned char* Unsigned(char* bytes) { return reinterpret_cast<unsigned char*>(bytes); }

// A null `out` takes `in` as associated data.
void Transform(const Cipher& cipher, std::string_view in, char* out) {
  constexpr size_t kStepBytes = 1 << 30;  // OpenSSL counts in int.
  for (size_t done = 0; done < in.size(); done += kStepBytes) {
    int written = 0;
    CHECK(EVP_CipherUpdate(cipher.get(), out == nullptr ? nullptr : Unsigned(out + done), &written,
                           Unsigned(in.data() + done),
                           static_cast<int>(std::min(kStepBytes, in.size() - done))) == 1);
  }
}

Cipher BeginCipher(std::string_view key, std::string_view associated, bool encrypts) {
  constexpr std::array<unsigned char, 12> kNonce = {};
  Cipher cipher(EVP_CIPHER_CTX_new(), &EVP_CIPHER_CTX_free);
  CHECK(key.size() == kSha256Bytes);
  CHECK(EVP_CipherInit_ex(cipher.get(), EVP_aes_256_gcm(), nullptr, Unsigned(key.data()),
                          kNonce.data(), encrypts ? 1 : 0) == 1);
  Transform(cipher, associated, nullptr);
  return cipher;
}

bool FinishCipher(const Cipher& cipher) {
  unsigned char unused = 0;
  int written = 0;
  return EVP_CipherFinal_ex(cipher.get(), &unused, &written) == 1;
}

}  // namespace

std::string Sha256(std::initializer_list<std::string_view> parts) {
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> hash(EVP_MD_CTX_new(),
                                                                     &EVP_MD_CTX_free);
  CHECK(EVP_DigestInit_ex(hash.get(), EVP_sha256(), nullptr) == 1);
  for (const std::string_view part : parts) {
    CHECK(EVP_DigestUpdate(hash.get(), part.data(), part.size()) == 1);
  }
  std::string sum(kSha256Bytes, '\0');
  CHECK(EVP_DigestFinal_ex(hash.get(), Unsigned(sum.data()), nullptr) == 1);
  return sum;
}

std::string HmacSha256(std::string_view key, std::string_view text) {
  std::string code(kSha256Bytes, '\0');
  CHECK(HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), Unsigned(text.data()),
             text.size(), Unsigned(code.data()), nullptr) != nullptr);
  return code;
}

std::optional<std::string> Md5(std::string_view text) {
  std::string sum(EVP_MAX_MD_SIZE, '\0');
  unsigned size = 0;
  if (EVP_Digest(text.data(), text.size(), Unsigned(sum.data()), &size, EVP_md5(), nullptr) != 1)
    return std::nullopt;
  return sum.substr(0, size);
}

std::string RandomBytes(size_t count) {
  std::string bytes(count, '\0');
  CHECK(RAND_bytes(Unsigned(bytes.data()), static_cast<int>(count)) == 1);
  return bytes;
}

void Encrypt(std::string_view key, std::string_view associated, std::string_view text,
             std::string* out) {
  const Cipher cipher = BeginCipher(key, associated, /*encrypts=*/true);
  const size_t begin = out->size();
  out->resize(begin + text.size() + kGcmTagBytes);
  Transform(cipher, text, out->data() + begin);
  CHECK(FinishCipher(cipher));
  CHECK(EVP_CIPHER_CTX_ctrl(cipher.get(), EVP_CTRL_GCM_GET_TAG, kGcmTagBytes,
                            out->data() + begin + text.size()) == 1);
}

bool Decrypt(std::string_view key, std::string_view associated, std::string_view tag, char* bytes,
             size_t size) {
  const Cipher cipher = BeginCipher(key, associated, /*encrypts=*/false);
  Transform(cipher, {bytes, size}, bytes);
  std::string expected(tag);
  CHECK(EVP_CIPHER_CTX_ctrl(cipher.get(), EVP_CTRL_GCM_SET_TAG, static_cast<int>(tag.size()),
                            expected.data()) == 1);
  return FinishCipher(cipher);
}

}  // namespace slotmesh::backup
