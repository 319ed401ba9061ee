// The names of a repository's objects (docs/internals/formats.md). They carry offsets and times, so
// a listing shows what can be restored. Times are Unix milliseconds. Pure functions.
#ifndef SLOTMESH_ADMIN_REPOSITORY_NAMES_H_
#define SLOTMESH_ADMIN_REPOSITORY_NAMES_H_

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace slotmesh::backup {

inline constexpr char kRepositoryObject[] = "repository";
inline constexpr char kSourceObject[] = "source";  // The id of the cluster that records here.
inline constexpr char kFullFolder[] = "full";
inline constexpr char kShardsFolder[] = "shards";
inline constexpr char kConfigFolder[] = "config";
inline constexpr char kStandaloneShard[] = "standalone";

// A run is the part of a shard's stream that one primary has recorded without a break. If two runs
// of a shard have recorded a moment, the greater one counts.
struct RunId {
  static std::optional<RunId> Parse(std::string_view text);
  std::string Text() const;

  std::pair<uint64_t, uint64_t> rank() const { return {generation, epoch}; }

  // The ledger's generation and the shard's epoch, or more if that is needed to be greater than a
  // run.
  uint64_t generation = 0;
  uint64_t epoch = 0;
  int64_t start_ms = 0;  // The time of its first mark.

  friend auto operator<=>(const RunId&, const RunId&) = default;
};

struct Position {
  RunId run;
  uint64_t offset = 0;  // In the replication stream.

  friend auto operator<=>(const Position&, const Position&) = default;
};

// A part of a run's stream. It ends with a mark.
struct Segment {
  static std::optional<Segment> Parse(std::string_view name);
  std::string Name() const;

  RunId run;
  uint64_t begin = 0;
  uint64_t end = 0;
  int64_t first_ms = 0;  // Of its marks.
  int64_t last_ms = 0;
  bool has_states = false;  // An object of the same name in ShardFolders::states lists them.

  friend auto operator<=>(const Segment&, const Segment&) = default;
};

// A snapshot of a shard, from which its log can be replayed.
struct BaseName {
  static std::optional<BaseName> Parse(std::string_view name);
  std::string Name() const;

  Position position;
  int64_t ms = 0;      // Of the mark next to the snapshot.
  uint64_t token = 0;  // Random, because two replicas may take a base at one position.

  friend auto operator<=>(const BaseName&, const BaseName&) = default;
};

// An empty object in ShardFolders::states, which precedes all that a primary stores of a run. Two
// claims of one run show that two primaries have begun it in the same millisecond.
struct RunClaim {
  static std::optional<RunClaim> Parse(std::string_view name);
  std::string Name() const;

  RunId run;
  uint64_t recorder = 0;
};

// The last position that an object in one of a shard's folders is about.
std::optional<Position> EndOfObject(std::string_view name);

struct ShardFolders {
  explicit ShardFolders(std::string_view shard);

  std::string log;
  std::string states;
  std::string bases;   // Their manifests.
  std::string pieces;  // Their bytes.
};

// True for the id of a shard, and for kStandaloneShard.
bool IsShardName(std::string_view name);

// The number at the start of a name in kFullFolder or kConfigFolder.
std::optional<int64_t> TimeOfName(std::string_view name);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_REPOSITORY_NAMES_H_
