// The recorded history of one shard. It finds the base and the segments that give the shard's data
// at a moment.
//
// After a failover, the old primary may have recorded writes that its successor never had. The log
// ends the old run at the fork, unless it is built `with_discarded`. Immutable. A look-up takes
// time logarithmic in the number of segments. Times are Unix milliseconds.
#ifndef SLOTMESH_ADMIN_REPOSITORY_SHARD_LOG_H_
#define SLOTMESH_ADMIN_REPOSITORY_SHARD_LOG_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "admin/repository/names.h"
#include "admin/repository/records.h"
#include "admin/repository/repository.h"

namespace slotmesh::backup {

struct Base {
  BaseName name;
  BaseManifest manifest;
};

// Segments may overlap, because several copies of a shard may upload the same bytes.
struct ShardObjects {
  struct States {
    RunId run;
    std::vector<StateChange> changes;
  };

  std::string shard;
  std::vector<Segment> segments = {};
  std::vector<Base> bases = {};
  std::vector<States> states = {};
};

// Lists a shard, and reads its small objects. Leaves out a damaged one with the segment that needs
// it, and appends its error to *faults.
absl::StatusOr<ShardObjects> ReadShardObjects(Repository& repository, const std::string& shard,
                                              std::vector<absl::Status>* faults);

class ShardLog {
 public:
  // The data at the last mark up to `ms`. It points into the log.
  struct Cut {
    int64_t ms = 0;
    const Base* base = nullptr;
    const ShardState* state = nullptr;
  };
  // A replay uses the segment up to the offset `limit`.
  struct Step {
    Segment segment;
    uint64_t limit = 0;
  };
  // Writes that a failover has discarded.
  struct Discarded {
    int64_t from_ms = 0;
    int64_t to_ms = 0;
    uint64_t bytes = 0;
  };
  // Two segments of a run between which bytes are missing.
  struct Hole {
    Segment before;
    Segment after;
  };

  explicit ShardLog(ShardObjects objects, bool with_discarded = false);

  const std::string& shard() const { return shard_; }
  // Absent if the log cannot give that moment.
  std::optional<Cut> Find(int64_t ms) const;
  // The segments from the cut's base on. REQUIRES: Find() gave `cut`.
  std::vector<Step> StepsOf(const Cut& cut) const;
  // The steps that lead from an earlier base exactly to `base`. Null if there is no such base.
  const Base* StepsTo(const Base& base, std::vector<Step>* steps) const;

  // Visits the states up to `ms`, the latest first, until `visit` returns false.
  void ForEachStateBefore(int64_t ms, absl::FunctionRef<bool(const StateChange&)> visit) const;
  // Sorted. Between two of these times, Find() gives the same state, or always nothing.
  std::vector<int64_t> Breakpoints() const;
  int64_t last_ms() const;  // Of all marks. 0 if there is none.
  std::vector<const Base*> Bases() const;
  std::vector<Discarded> DiscardedWrites() const;
  std::vector<Hole> Holes() const;

 private:
  struct Run {
    RunId id;
    std::vector<Segment> segments;  // Each ends behind the one before.
    std::vector<uint64_t>
        span_begin;           // For each segment, the offset since which nothing is missing.
    std::vector<Base> bases;  // By offset.
    std::vector<StateChange> states;  // By offset, with those of the bases.
    std::vector<uint64_t> marked;     // The offsets of the states that a mark has announced.
    std::optional<size_t> parent;     // The index of the run that it continues.
    uint64_t fork = 0;                // The offset at which it does.
    uint64_t limit = UINT64_MAX;      // The fork of its successor.
    bool resumed = false;             // The next run follows a restart.
    bool discarded = false;           // No later run continues it.
  };
  // A position that a segment covers.
  struct Place {
    size_t run = 0;
    size_t segment = 0;
    uint64_t offset = 0;
  };

  void LinkRuns();
  uint64_t LimitOf(const Run& run) const { return with_discarded_ ? UINT64_MAX : run.limit; }
  // The latest place that is known to be at or before the last mark up to `ms`.
  std::optional<Place> Locate(int64_t ms) const;
  std::optional<Place> PlaceOf(size_t run, uint64_t offset) const;
  // The last base up to `place` from which nothing is missing. If `steps` is given, it receives the
  // segments from there on, the last one up to `limit`.
  const Base* WalkToBase(Place place, uint64_t limit, std::vector<Step>* steps) const;

  std::string shard_;
  bool with_discarded_;
  std::vector<Run> runs_;  // Sorted.
};

// DATA_LOSS that names the segments around the hole.
absl::Status HoleError(const ShardLog& log, const ShardLog::Hole& hole);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_REPOSITORY_SHARD_LOG_H_
