// Carries the frames of search between the rounds that this node coordinates, its ShardService, and
// the other members. Frames to this node itself are not encoded.
//
// A receiver only records a frame and wakes its task. Engine thread only. Both classes borrow their
// constructors' arguments.
#ifndef SLOTMESH_NODE_SEARCH_CLUSTER_SWITCHBOARD_H_
#define SLOTMESH_NODE_SEARCH_CLUSTER_SWITCHBOARD_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "node/search/cluster/coverage.h"
#include "node/search/cluster/membership.h"
#include "node/search/cluster/shard_service.h"

namespace slotmesh::node::search {

class Round;

class Switchboard {
 public:
  Switchboard(const Site& site, Membership& cluster);

  void OnFrame(const slots::NodeId& from, std::string_view bytes);
  uint64_t bad_frames() const { return bad_frames_; }

 private:
  friend class Round;

  bool Send(const slots::NodeId& to, Frame frame);
  void Deliver(const slots::NodeId& from, Frame frame);

  Membership& cluster_;
  ShardService service_;
  absl::flat_hash_map<uint64_t, Round*> rounds_;
  uint64_t last_round_;  // Starts at random, so that an answer to an earlier process matches none.
  uint64_t bad_frames_ = 0;
};

// Drives one Coverage. Its destruction cancels the outstanding calls.
class Round {
 public:
  // `task` is woken when Run() can continue.
  Round(Switchboard& board, ScheduledTask& task, const Order& order, const slots::SlotSet& slots,
        bool prefers_replicas);
  ~Round();
  Round(const Round&) = delete;
  Round& operator=(const Round&) = delete;

  // Returns coverage().done().
  bool Run(int64_t deadline_ns);
  Coverage& coverage() { return coverage_; }
  std::string DescribeObstacle() const {
    return coverage_.DescribeObstacle(*board_.cluster_.picture().map);
  }

 private:
  friend class Switchboard;

  void Perform(std::vector<Coverage::Output> outputs, uint32_t timeout_ms);

  Switchboard& board_;
  ScheduledTask& task_;
  const Order& order_;
  const uint64_t id_;
  Coverage coverage_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_CLUSTER_SWITCHBOARD_H_
