// The frame around every object of a repository (docs/internals/formats.md).
//
// It binds the content to the object's name and to its repository, with SHA-256 or with AES-GCM.
// Thread-safe.
#ifndef SLOTMESH_ADMIN_REPOSITORY_ENVELOPE_H_
#define SLOTMESH_ADMIN_REPOSITORY_ENVELOPE_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace slotmesh::backup {

inline constexpr size_t kRepositoryIdBytes = 20;

class EncryptionKey {
 public:
  static constexpr size_t kCharactersMin = 32;

  // Ignores a byte order mark and surrounding white space. An error's message is the cause alone.
  static absl::StatusOr<EncryptionKey> FromText(std::string_view text);

  // Tells a wrong key from a damaged object, and reveals nothing about the key.
  std::string Fingerprint() const;
  std::string ForObject(std::string_view salt) const;
  // This key, or that of the same text with other line ends if `object` is encrypted with that.
  EncryptionKey VariantFor(std::string_view object) const;

 private:
  std::string secret_;
  std::vector<std::string> variants_;  // The secrets of the text with LF and with CRLF.
};

enum class Compression : uint8_t { kNone, kZstd };

struct Envelope {
  std::string Wrap(std::string_view name, std::string_view content,
                   Compression compression = Compression::kNone) const;
  // DATA_LOSS, or FAILED_PRECONDITION for a wrong key or a later format. An error's message
  // continues a sentence that begins with the object's name.
  absl::StatusOr<std::string> Open(std::string_view name, std::string object) const;

  // The repository that `object` claims to belong to. Empty if it is too short.
  static std::string_view RepositoryOf(std::string_view object);

  std::string repository_id;
  std::optional<EncryptionKey> key;
};

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_REPOSITORY_ENVELOPE_H_
