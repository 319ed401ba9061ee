// Collects answers until every slot has been served exactly once (SAFETY 57 and 58).
//
// Each slot is in one piece, or in one accepted result. A piece waits for its retry, or for one
// call. An answer to any other call is ignored. The caller enforces the time limit. A step machine
// with monotonic times.
#ifndef SLOTMESH_NODE_SEARCH_CLUSTER_COVERAGE_H_
#define SLOTMESH_NODE_SEARCH_CLUSTER_COVERAGE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "node/cluster/link/control_link.h"
#include "node/search/cluster/messages.h"
#include "node/search/execution/shard_result.h"

namespace slotmesh::node::search {

class Coverage {
 public:
  static constexpr int64_t kRetryNanosMin = 1'000'000;
  static constexpr int64_t kRetryNanosMax = 64'000'000;
  static constexpr int64_t kProbeNanos = 250'000'000;
  // An interrupted piece is halved up to this number of pieces. A smaller piece is more likely to
  // finish between two moves.
  static constexpr size_t kHalvedPiecesMax = 64;

  struct Options {
    slots::NodeId self;
    bool prefers_replicas = false;
    uint64_t spread = 0;  // Chooses among the replicas of a shard.
    size_t held_bytes_max = size_t{1} << 30;
  };
  struct Output {
    enum class Type : uint8_t { kCall, kProbe, kCancel };

    Type type;
    uint64_t call;
    slots::NodeId node;
    Assignment assignment = {};  // For kCall.
  };

  Coverage(const slots::SlotSet& slots, const Options& options);

  // Call at the start, after each answer, and at next_step_ns().
  std::vector<Output> Advance(int64_t now_ns, const ClusterPicture& picture);
  void OnPart(uint64_t call, std::string bytes);
  void OnAnswer(int64_t now_ns, uint64_t call, AnswerFrame frame);
  // Cancels all calls.
  std::vector<Output> Abandon();

  bool done() const { return pieces_.empty() || !status_.ok(); }
  const absl::Status& status() const { return status_; }
  int64_t next_step_ns() const;
  // Says why a slot is not served yet. REQUIRES: !done().
  std::string DescribeObstacle(const slots::SlotMap& map) const;
  // REQUIRES: done(), and status() is OK.
  std::vector<ShardResult> TakeResults() { return std::move(results_); }

 private:
  struct Piece {
    enum class State : uint8_t { kUnrouted, kRouted, kCalled };

    State state = State::kUnrouted;
    Assignment assignment = {};
    slots::NodeId node = {};  // While it is unrouted, the one that was called last.
    int64_t due_ns = 0;
    int64_t pause_ns = 0;  // Before this attempt. 0 for the first.
    std::string obstacle = "it has not answered";
    ShardResult arriving = {};
    ShardResult first_half = {};  // The answer to the first of two calls.
  };

  void Add(Piece piece) { pieces_.emplace(++last_call_, std::move(piece)); }
  void Route(const Piece& piece, const ClusterPicture& picture);
  slots::NodeId ChooseCopy(const slots::ShardInfo& shard, const ClusterPicture& picture) const;
  void Accept(int64_t now_ns, Piece piece, Answer answer);
  // Discards what the piece has received, and retries these of its slots.
  void Retry(int64_t now_ns, Piece& piece, const slots::SlotSet& slots, std::string obstacle);

  const Options options_;
  std::map<uint64_t, Piece> pieces_;  // By the number of the call.
  uint64_t last_call_ = 0;
  std::vector<ShardResult> results_;
  size_t held_bytes_ = 0;
  absl::Status status_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_CLUSTER_COVERAGE_H_
