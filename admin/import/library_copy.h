// Keeps the target's function libraries equal to the source's. Servers report no change to a
// library, so each call of Sync() lists them again.
//
// The copy removes only libraries that the source has had. Used by one thread. Calls block.
#ifndef SLOTMESH_ADMIN_IMPORT_LIBRARY_COPY_H_
#define SLOTMESH_ADMIN_IMPORT_LIBRARY_COPY_H_

#include <map>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/types/span.h"
#include "admin/import/copy_side.h"
#include "admin/import/key_match.h"
#include "admin/resp/locate.h"
#include "admin/writer/writer.h"

namespace slotmesh::admin {

// The code of function libraries, by their names.
using LibraryTexts = std::map<std::string, std::string>;

struct SourceLibraries {
  LibraryTexts texts;
  std::set<std::string> disputed;  // The names for which the servers have different code.
};

// True if the side's user lacks the right to list libraries.
bool DeniesLibraries(const CopySide& side);
// Returns the libraries that any of `servers` has. The first server with a name supplies its code.
// A server without the FUNCTION command has none. Fails unless all servers answer.
absl::StatusOr<SourceLibraries> ReadSourceLibraries(absl::Span<const HostPort> servers,
                                                    const OpenConnection& open);
// Returns the libraries in which any primary of the destination differs from the source.
absl::StatusOr<std::map<std::string, KeyMatch>> CompareLibraries(const CopySide& source,
                                                                 const CopySide& destination);

class LibraryCopy {
 public:
  // With `replace`, a library of the source overwrites the target's own one of the same name.
  LibraryCopy(const ClusterWriter::Environment& target, bool replace)
      : target_(target), writer_(target), replace_(replace) {}

  // Loads `wanted` into each primary of the target, and deletes the libraries that only earlier
  // calls wanted. FAILED_PRECONDITION if the target refuses a change, or would lose a library of
  // its own. After any other error, a later call completes the work.
  absl::Status Sync(const LibraryTexts& wanted);
  // Fails if Sync() would refuse to overwrite a library. Changes nothing.
  absl::Status Check(const LibraryTexts& wanted);
  // Treats a library of the destination as a copied one, so Sync() deletes it unless it is wanted.
  void Adopt(const std::string& name) { copied_.insert(name); }

 private:
  struct Primary {
    HostPort address;
    RespClient client;
    LibraryTexts installed;
  };

  absl::StatusOr<Primary> Inspect(const HostPort& address, const LibraryTexts& wanted) const;
  absl::Status Update(Primary& primary, const LibraryTexts& wanted) const;
  absl::Status Delete(Primary& primary, const std::string& name) const;
  // ALREADY_EXISTS if another library of the primary defines one of the functions.
  absl::Status Load(Primary& primary, const std::string& name, const std::string& code) const;

  const ClusterWriter::Environment target_;
  ClusterWriter writer_;  // Finds the primaries.
  const bool replace_;
  std::set<std::string> copied_;  // The libraries that the target may have from the source.
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_LIBRARY_COPY_H_
