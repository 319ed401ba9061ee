// Turns a node's audited requests into a bounded number of events.
//
// In each window, the first kListedMax requests of one user for one command get an event each. One
// further event counts the rest. A step machine without a clock.
#ifndef SLOTMESH_NODE_MEMBER_EVENTS_REQUEST_TALLY_H_
#define SLOTMESH_NODE_MEMBER_EVENTS_REQUEST_TALLY_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/time/time.h"
#include "admin/load/events.h"
#include "node/member/events/event_text.h"

namespace slotmesh::node {

class RequestTally {
 public:
  static constexpr absl::Duration kWindow = absl::Minutes(1);
  static constexpr absl::Duration kCountsEvery = absl::Seconds(5);
  static constexpr int kListedMax = 20;
  // Further commands in a window, and further users of a command, share one tally.
  static constexpr size_t kCommandsMax = 128;
  static constexpr size_t kUsersMax = 16;

  // Returns true if the request has got an event of its own.
  bool Add(const AuditedRequest& request, absl::Time now);
  // The new events, and every kCountsEvery those whose count has grown. They name no node yet.
  std::vector<admin::ClusterEvent> Take(absl::Time now);

 private:
  struct Tally {
    int listed = 0;
    admin::ClusterEvent rest;
    uint64_t taken_repeats = 0;
  };

  void Advance(absl::Time now);

  std::map<std::string, std::map<std::string, Tally>> tallies_;  // By command and user.
  std::vector<admin::ClusterEvent> ready_;
  absl::Time window_start_;
  absl::Time counted_at_;
  uint64_t serial_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_EVENTS_REQUEST_TALLY_H_
