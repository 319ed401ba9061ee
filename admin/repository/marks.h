// The marks that a recording primary puts into its replication stream, and the segments that they
// divide it into. A mark says that everything before it was written at or before its time.
//
// Pure functions.
#ifndef SLOTMESH_ADMIN_REPOSITORY_MARKS_H_
#define SLOTMESH_ADMIN_REPOSITORY_MARKS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/repository/names.h"
#include "admin/repository/records.h"

namespace slotmesh::backup {

inline constexpr int64_t kMarkMillis = 10;  // A mark follows a write within this time.

struct Mark {
  static std::optional<Mark> Parse(std::string_view text);
  std::string Text() const;

  std::string shard;
  RunId run;
  int64_t ms = 0;  // Never less than that of an earlier mark of the run.
  // These three let a replica take over the recording.
  uint64_t stored = 0;        // The repository has the stream up to this offset.
  int64_t restorable_ms = 0;  // The last moment that the repository can restore. 0: none is known.
  int64_t base_ms = 0;        // The time of the newest base in the repository. 0: it has none yet.
  std::string state = {};     // A ShardState as JSON, or empty.
  bool repeats = false;       // `state` is only for replicas that have missed its announcement.
};

struct SegmentContent {
  std::string shard;
  Segment segment;
  std::string_view bytes;
  std::vector<StateChange> states;
  uint64_t recorder = 0;  // From any state in it, also a repeated one. See ShardState.
};

// Divides the stream `bytes`, which starts with a command at `offset`, into one segment for each
// run. Leaves out what follows the last mark.
std::vector<SegmentContent> SplitIntoSegments(std::string_view bytes, uint64_t offset);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_REPOSITORY_MARKS_H_
