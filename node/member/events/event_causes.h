// The operations that are running on this node, which explain the events that it sees meanwhile.
//
// Thread-safe.
#ifndef SLOTMESH_NODE_MEMBER_EVENTS_EVENT_CAUSES_H_
#define SLOTMESH_NODE_MEMBER_EVENTS_EVENT_CAUSES_H_

#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "admin/load/events.h"
#include "node/config/shared_edit.h"

namespace slotmesh::node {

class EventCauses {
 public:
  // The cause holds while the result lives.
  std::shared_ptr<const void> Begin(admin::CauseScope scope, const std::string& text,
                                    const admin::Actor& actor);
  // Makes the calling thread's latest cause explain only one change of each edited name. Otherwise
  // its actor would be blamed for the changes that others make at the same time.
  void LimitTo(const std::vector<SharedEdit>& edits);
  // Gives the event the oldest cause that fits, because changes run in the order of their arrival.
  // Returns false if none fits.
  bool Explain(admin::ClusterEvent* event);

 private:
  struct Cause {
    admin::CauseScope scope;
    std::string text;
    admin::Actor actor;
    std::thread::id thread = std::this_thread::get_id();
    std::optional<std::set<std::string>> subjects = {};  // In lower case. Absent if any fits.
  };

  std::mutex mutex_;
  std::vector<std::weak_ptr<Cause>> causes_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_EVENTS_EVENT_CAUSES_H_
