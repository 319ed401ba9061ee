// This node's work for one call: it freezes the index, decides which slots it serves, and runs the
// request on them.
//
// Contents come from the keyspace in later slices. A missing key counts as deleted only if its slot
// is still served here. Otherwise the pass is interrupted. Engine thread only.
#ifndef SLOTMESH_NODE_SEARCH_CLUSTER_SHARD_PASS_H_
#define SLOTMESH_NODE_SEARCH_CLUSTER_SHARD_PASS_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/search/cluster/holdings.h"
#include "node/search/cluster/messages.h"
#include "node/search/execution/shard_job.h"
#include "node/search/local/live_index.h"

namespace slotmesh::node::search {

class ShardPass final : private IndexReader {
 public:
  // The references must outlive the pass.
  struct Input {
    Engine& engine;
    Holdings& holdings;
    LiveIndex& index;
    const Order& order;
    const Request& request;
    const Assignment& assignment;
    // Is woken when Run() can continue. Null if the caller runs the pass once, within a command.
    ScheduledTask* task = nullptr;
    bool is_only_pass = false;  // It must serve all slots of the assignment, or none.
  };

  explicit ShardPass(const Input& input) : in_(input) {}
  ~ShardPass() { Release(); }
  ShardPass(const ShardPass&) = delete;
  ShardPass& operator=(const ShardPass&) = delete;

  // Returns true once answer() is complete.
  bool Run(Budget& budget);
  Answer& answer() { return answer_; }
  // Says why the pass is not done.
  std::string_view DescribeObstacle() const;

 private:
  enum class Phase : uint8_t { kNew, kWaiting, kListing, kReading, kDeleting, kSecuring, kDone };

  void OnAdmitted() override;
  void OnDismissed() override;

  // Each returns false if the pass must pause.
  bool RunPhase(Budget& budget);
  bool Enter(Budget& budget);
  bool ListKeys(Budget& budget);
  bool Read(Budget& budget);
  bool DeleteKeys(Budget& budget);
  bool AwaitReplicas();

  const Entry* Find(const HashedKey& key, Budget& budget);
  bool StillMatches(const Entry& entry, Budget& budget) const;
  bool HasLostKeys();
  void Release();
  bool BeginSecuring();
  bool Poll() const;
  bool End(CallOutcome outcome, std::string reason);

  const Input in_;
  Phase phase_ = Phase::kNew;
  bool entered_ = false;
  Answer answer_;
  Scope scope_;
  const Query all_documents_ = {};
  std::optional<Matcher> lister_;
  bool lister_has_matched_ = false;
  std::optional<ShardJob> job_;
  std::vector<slots::Slot> slots_of_missing_;  // Of the keys that this slice has not found.
  uint64_t seen_offset_ = 0;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_CLUSTER_SHARD_PASS_H_
