// Copies a running server or cluster into another one: all keys, and then each change, until the
// caller ends it. It writes nothing to the source. An export is an import with the sides exchanged.
//
// While it runs, the destination shows no consistent moment of the source. Where clients write to
// both sides, a later change at the source wins.
#ifndef SLOTMESH_ADMIN_IMPORT_IMPORT_H_
#define SLOTMESH_ADMIN_IMPORT_IMPORT_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/import/differences.h"
#include "admin/import/index_copy.h"
#include "admin/import/source.h"
#include "admin/resp/layout.h"
#include "admin/view/loss.h"
#include "admin/writer/writer.h"

namespace slotmesh::admin {

struct ImportOptions {
  Source::Tracking tracking() const {
    return once ? Source::Tracking::kIfAllowed : Source::Tracking::kRequired;
  }

  HostPort source;  // One server of it.
  OpenConnection open_source;
  ClusterWriter::Environment destination;
  std::string id;  // Unique, and without spaces.
  bool exports = false;
  bool once = false;  // Ends by itself when all keys are copied.
  // Without one of these two, the destination must be empty.
  bool replace = false;  // The destination keeps the keys that the source never had.
  bool mirror = false;   // The destination loses them, which needs consent.
  Losses accepted = {};
  bool verify = false;
  bool without_indexes = false;
  uint64_t bytes_per_second = 0;  // Of reading the source. 0 means no limit.
  bool dry_run = false;           // Only checks both sides, and predicts `copied` and `removed`.
};

struct ImportProgress {
  enum class Proof : uint8_t { kNone, kComparing, kDiffering, kReady };

  uint64_t keys = 0;     // That the source had at the beginning.
  uint64_t copied = 0;   // Of these; those that came or went meanwhile are counted, too.
  uint64_t changed = 0;  // Copied again, as they had changed.
  uint64_t behind = 0;   // Known to have changed and not copied yet.
  int copying = 0;       // Primaries of the source whose keys have not all been copied once.
  bool ending = false;
  bool stalled = false;             // The copy or the verifier has made no round for `lag`.
  absl::Duration lag;               // The age of the oldest change that is not copied.
  absl::Duration time_to_end;       // An estimate, if the writers stopped now.
  std::set<std::string> busy_keys;  // Some of the large keys whose copies are paced.
  Proof proof = Proof::kNone;
  uint64_t compared = 0;
  uint64_t differing = 0;
  std::string differing_key;                // An example.
  std::vector<std::string> index_failures;  // See IndexReport. The end retries them.
};

struct ImportResult {
  uint64_t copied = 0;
  uint64_t changed = 0;
  uint64_t removed = 0;  // The keys that only the destination of a mirror had at the start.
  // Values that were read with ordinary commands, because the destination refused their payloads.
  uint64_t copied_plainly = 0;
  uint64_t evicted = 0;                   // By the destination.
  std::optional<std::string> late_write;  // A key that the source has changed after its last copy.
  bool tracked = true;                    // Otherwise, changes during the copy may be missing.
  std::set<int> spared_databases;         // Only the destination had keys in them.
  // Function libraries for which the source's primaries have different code.
  std::set<std::string> disputed_libraries;
  bool skips_libraries = false;            // The source has denied their list from the start.
  std::optional<Differences> differences;  // With `verify`.
  absl::Status source_link;  // Of CheckSourceLink(). With `verify`, an error fails the import.
  std::vector<std::string> replica_warnings;
  bool omits_whole_databases = false;
  std::string eviction_forecast;  // See DescribeEvictedKeys().
  IndexReport indexes;
};

// Calls `go_on` several times a second. When it returns false, the writers should have stopped, and
// the import copies the changes until then. Errors: FAILED_PRECONDITION for what a side refuses,
// DATA_LOSS if the source has lost keys, RESOURCE_EXHAUSTED for evictions under `verify` or
// without consent, CANCELLED for an end during the first copy, UNAVAILABLE.
absl::StatusOr<ImportResult> Import(const ImportOptions& options,
                                    absl::FunctionRef<bool(const ImportProgress&)> go_on);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_IMPORT_H_
