// The recorded history of one shard. It finds the base and the segments that give the shard's data
// at a moment. Restores, listings, pruning and the nodes' audits all ask it (SAFETY 49).
//
// node/backup/recording_machine.h defines the terms. A run continues a lineage by a fork, or by a
// restart from the lineage's very end. Each moment belongs to one run, and the lineage of the
// greatest run chooses first. A lineage that forks off a chosen one is discarded, and so are a
// run's writes behind the fork of its successor. A log that is built `with_discarded` has both.
// Immutable. A look-up takes time logarithmic in the number of segments. Times are Unix
// milliseconds.
#ifndef SLOTMESH_ADMIN_REPOSITORY_SHARD_LOG_H_
#define SLOTMESH_ADMIN_REPOSITORY_SHARD_LOG_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "admin/repository/names.h"
#include "admin/repository/records.h"
#include "admin/repository/shard_objects.h"

namespace slotmesh::backup {

// A running recording stores a segment within this time, twice the longest backup-upload-interval.
inline constexpr int64_t kUploadLagMillisMax = 60'000;

class ShardLog {
 public:
  // The data at the last mark up to `ms`. It points into the log.
  struct Cut {
    int64_t ms = 0;
    const Base* base = nullptr;
    const ShardState* state = nullptr;
    RunId run;
  };
  // A replay uses the segment up to the offset `limit`.
  struct Step {
    Segment segment;
    uint64_t limit = 0;
    // All these bytes precede the cut, even if a wrong clock has given their marks later times.
    bool precedes_cut = false;
  };
  // Writes that a failover has discarded, or that a copy of the shard has recorded.
  struct Discarded {
    int64_t from_ms = 0;
    int64_t to_ms = 0;
    uint64_t bytes = 0;
  };
  // Two segments between which bytes are missing, in one run or at the start of the next.
  struct Hole {
    Segment before;
    Segment after;

    friend bool operator==(const Hole&, const Hole&) = default;
  };
  struct RunSummary {
    RunId id;
    int64_t lineage_start_ms = 0;
    int64_t last_ms = 0;
    bool claimed_twice = false;  // It has the objects of two primaries, so no restore uses it.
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
  // The state that follows the cut's, unless the shard's history breaks first. May be null.
  const ShardState* StateAfter(const Cut& cut) const;
  // Sorted. Between two of these times, Find() gives the same state, or always nothing.
  std::vector<int64_t> Breakpoints() const;
  // The last moment that was recorded, whether it is restorable or not. 0 if there is none.
  int64_t last_ms() const;
  int64_t LastRestorable() const;                                      // 0 if there is none.
  const std::vector<absl::Status>& faults() const { return faults_; }  // As in ShardObjects.
  std::vector<const Base*> Bases() const;
  std::vector<Discarded> DiscardedWrites() const;
  std::vector<Hole> Holes() const;

  // A run that the log lacks counts as a lineage without marks.
  RunSummary Summarize(const RunId& id) const;
  // True if the run has begun with a restart from a point that another run had already passed.
  bool StartsStale(const RunId& id) const;
  // Another run whose data a restore of the latest moment takes, or will take if it continues.
  std::optional<RunId> CompetingRunOf(const RunId& id) const;

  // The latest moment after which the shard has recorded for `recorded_ms`. Pauses and jumps of the
  // clock do not count if they exceed a minute. Absent if the log is shorter.
  std::optional<int64_t> MomentBefore(int64_t recorded_ms) const;
  // For each run, the offset before which no moment from `horizon_ms` on needs it. That includes
  // the moments of runs that are outranked now, because these may still be recording (SAFETY 51).
  std::map<RunId, uint64_t> NeededOffsets(int64_t horizon_ms) const;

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
    std::optional<size_t> previous;   // In its lineage: `parent`, or the run before its restart.
    bool starts_stale = false;
    std::set<uint64_t> recorders;  // The tokens of its claims.
    uint64_t fork = 0;             // The offset at which it continues `parent`.
    uint64_t limit = UINT64_MAX;   // The fork of its successor.
    bool discarded = false;
  };
  // Consecutive moments that belong to one run.
  struct Tenure {
    int64_t first_ms = 0;
    int64_t last_ms = 0;  // Inclusive.
    size_t run = 0;
  };
  // A position that a segment covers.
  struct Place {
    size_t run = 0;
    size_t segment = 0;
    uint64_t offset = 0;
  };

  std::optional<size_t> IndexOf(const RunId& id) const;
  void LinkRuns();
  // Each lists its runs from the last one on. The greatest lineage is the first.
  std::vector<std::vector<size_t>> SplitIntoLineages();
  void AssignMoments(const std::vector<std::vector<size_t>>& lineages);
  // Gives the run the moments up to `until_ms` that it has recorded, and that are still free.
  void AssignToRun(size_t run, int64_t until_ms);
  void AssignFree(Tenure wanted);
  // Gives a run the free moments until the run that adjoins it, unless they exceed `longest_ms`.
  void BridgePauses(int64_t longest_ms);
  // True if the shard took no write between the end of `earlier` and the start of `later`.
  static bool Adjoins(const Run& earlier, const Run& later);
  const Tenure* TenureAt(int64_t ms) const;
  std::optional<Hole> HoleBefore(const Run& run) const;
  uint64_t LimitOf(const Run& run) const { return with_discarded_ ? UINT64_MAX : run.limit; }
  // The latest place that is known to be at or before the last mark up to `ms`.
  std::optional<Place> Locate(int64_t ms) const;
  std::optional<Place> PlaceOf(size_t run, uint64_t offset) const;
  // The last base up to `place` from which nothing is missing. If `steps` is given, it receives the
  // segments from there on, the last one up to `limit`.
  const Base* WalkToBase(Place place, uint64_t limit, std::vector<Step>* steps) const;

  std::string shard_;
  bool with_discarded_;
  std::vector<Run> runs_;        // Sorted.
  std::vector<Tenure> tenures_;  // Sorted.
  std::vector<absl::Status> faults_;
  int64_t damaged_ms_;
};

// DATA_LOSS that names the segments around the hole.
absl::Status HoleError(const ShardLog& log, const ShardLog::Hole& hole);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_REPOSITORY_SHARD_LOG_H_
