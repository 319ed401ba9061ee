// This node's work for one call: it takes a snapshot of the index, decides which slots it serves,
// and runs the request on them (step 5 of the route in node/search/commands/search.h).
//
// The snapshot holds only the index. Keys can still change or move away before a later slice loads
// their contents. A changed document is matched again when it is loaded. One that is never loaded
// counts as it was in the snapshot. A missing key counts as deleted if its slot is still served
// here, and this is not the source of a key-by-key move. Otherwise the pass reports an
// interruption, and the coordinator retries the slots.
//
// Engine thread only.
#ifndef SLOTMESH_NODE_SEARCH_CLUSTER_SHARD_PASS_H_
#define SLOTMESH_NODE_SEARCH_CLUSTER_SHARD_PASS_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/search/cluster/messages.h"
#include "node/search/cluster/pass.h"
#include "node/search/cluster/servable_slots.h"
#include "node/search/execution/shard_job.h"
#include "node/search/local/live_index.h"

namespace slotmesh::node::search {

// An estimate for the words of a request, their copies, and the Request that they are parsed into.
size_t MemoryOfRequest(const QueryCall& query_call);

class ShardPass final : public Pass, private IndexReader {
 public:
  // FT.INFO waits so long for a build, which suffices for a small index. Then it reports progress.
  static constexpr int64_t kInfoWaitNanosMax = 500'000'000;

  // The references must outlive the pass.
  struct Input {
    Engine& engine;
    ServableSlots& servable_slots;
    LiveIndex& index;
    const QueryCall& query_call;
    const Request& request;
    const Assignment& assignment;
    ScheduledTask* task = nullptr;  // As in Pass.
    int64_t deadline_ns = 0;        // The caller enforces it.
    // No other result is merged with this one, so the pass serves all its slots or none.
    bool is_only_pass = false;
  };

  explicit ShardPass(const Input& input) : Pass(input.task), in_(input) {}
  ~ShardPass() override { Release(); }

  bool Run(Budget& budget) override;
  std::string_view DescribeWait() const override;
  size_t MemoryUsage() const override;

 private:
  enum class Phase : uint8_t {
    kNew,
    kWaiting,   // For the LiveIndex to admit the pass.
    kListing,   // Copies the documents' keys, for a deletion or the source of a move.
    kReading,   // Runs the ShardJob.
    kDeleting,  // Takes the place of kReading in a deletion.
    kAwaitingReplicas,
    kDone,
  };

  size_t fields_read() const override { return in_.request.fields_read; }
  bool searches_vectors() const override { return SnapshotNeeds(in_.request, {}).vectors; }
  void OnAdmitted() override;
  void OnPreempted() override;

  // Each returns false if the pass must pause.
  bool RunPhase(Budget& budget);
  bool Enter(Budget& budget);
  bool AwaitAdmission(Budget& budget);
  bool ListKeys(Budget& budget);
  bool Read(Budget& budget);
  bool DeleteKeys(Budget& budget);

  // Returns the entry of a match, or null if it is gone or no longer matches.
  const Entry* Find(const HashedKey& key, const Query& query, Budget& budget);
  bool StillMatches(const Entry& entry, const Query& query, Budget& budget) const;
  // True if a key that Find() has missed may exist on another node.
  bool HasLostKeys();
  // Ends the snapshot, and destroys the objects that borrow it.
  void Release();

  // A phase returns the result of one of these, which continue, or of RetrySoon(), which pauses.
  bool Finish();
  bool Abort(CallOutcome outcome, std::string reason);

  const Input in_;
  Phase phase_ = Phase::kNew;
  bool entered_ = false;  // The LiveIndex has this pass as a reader, admitted or waiting.
  // For FT.INFO: when it stops waiting for the index, and the status at the time of the snapshot.
  std::optional<int64_t> wait_end_ns_;
  IndexStatus status_;
  std::optional<Snapshot> snapshot_;
  size_t listed_bytes_ = 0;  // Of the keys in `answer_`, which are too many to sum in each slice.
  Scope scope_;
  const Query all_documents_ = {};
  std::optional<Matcher> lister_;
  bool lister_has_matched_ = false;
  std::optional<ShardJob> job_;
  std::vector<slots::Slot> slots_of_missing_;  // Of the keys that this slice has not found.
  uint64_t seen_offset_ = 0;  // The answer depends on the writes up to this offset.
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_CLUSTER_SHARD_PASS_H_
