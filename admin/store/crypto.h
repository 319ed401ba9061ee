// The functions of OpenSSL that backups need. Results are raw bytes. Thread-safe.
#ifndef SLOTMESH_ADMIN_STORE_CRYPTO_H_
#define SLOTMESH_ADMIN_STORE_CRYPTO_H_

#include <cstddef>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

namespace slotmesh::backup {

inline constexpr size_t kSha256Bytes = 32;
inline constexpr size_t kGcmTagBytes = 16;

// The hash of the concatenated parts.
std::string Sha256(std::initializer_list<std::string_view> parts);
std::string HmacSha256(std::string_view key, std::string_view text);
std::optional<std::string> Md5(std::string_view text);  // Absent if OpenSSL is in FIPS mode.
std::string RandomBytes(size_t count);                  // Unpredictable.

// AES-256-GCM with a constant nonce. REQUIRES: `key` has 32 bytes, and encrypts only this text.
// Appends the ciphertext and its tag, which also covers `associated`, to *out.
void Encrypt(std::string_view key, std::string_view associated, std::string_view text,
             std::string* out);
// Decrypts `size` bytes in place. Returns false if `tag` does not fit.
bool Decrypt(std::string_view key, std::string_view associated, std::string_view tag, char* bytes,
             size_t size);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_STORE_CRYPTO_H_
