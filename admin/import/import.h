// Moves the data of a running server, or of a whole Redis or Valkey cluster, into this cluster:
// copies all keys, then whatever changes, until told to end. Nothing is written to the source.
//
// Each primary of the source is copied by a thread of its own. When it has ended well, the cluster
// has what the source had at that moment; where both are written to meanwhile, the source wins.
//
// An export is the same with a single port as the source, and a thread for each whole database.
#ifndef SLOTMESH_ADMIN_IMPORT_IMPORT_H_
#define SLOTMESH_ADMIN_IMPORT_IMPORT_H_

#include <cstdint>
#include <set>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "admin/import/routes.h"
#include "admin/import/writer.h"

namespace slotmesh::admin {

struct ImportOptions {
  HostPort source;  // One server of it.
  OpenConnection open_source;
  ClusterWriter::Environment cluster;  // That gets the data.
  bool replace = false;                // Else the cluster has to be empty.
  bool from_single_port = false;
};

struct ImportProgress {
  uint64_t keys = 0;     // That the source had at the beginning.
  uint64_t copied = 0;   // Of these; those that came or went meanwhile are counted, too.
  uint64_t changed = 0;  // Copied again, as they had changed.
  uint64_t behind = 0;   // Known to have changed and not copied yet.
  int copying = 0;       // Primaries of the source whose keys have not all been copied once.
  // Values that were read with ordinary commands, because the cluster refused their payloads.
  uint64_t copied_plainly = 0;
  // Function libraries for which the source's primaries have different code.
  std::set<std::string> disputed_libraries;
  bool skips_libraries = false;  // The source has denied their list from the start.
};

// `go_on` is called about once a second, with the last state at the end. When it returns false the
// source is expected to be written to no more: what has changed until then is still copied.
// Errors: INVALID_ARGUMENT, FAILED_PRECONDITION for what source or cluster refuse, DATA_LOSS if
// changes went unnoticed, UNAVAILABLE.
absl::Status Import(const ImportOptions& options,
                    absl::FunctionRef<bool(const ImportProgress&)> go_on);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_IMPORT_H_
