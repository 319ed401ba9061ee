// The operations that are running on this node, which explain the events that it sees meanwhile.
//
// Thread-safe.
#ifndef SLOTMESH_NODE_MEMBER_EVENTS_EVENT_CAUSES_H_
#define SLOTMESH_NODE_MEMBER_EVENTS_EVENT_CAUSES_H_

#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "admin/load/events.h"
#include "node/engine/engine.h"
#include "node/engine/shared_changes.h"

namespace slotmesh::node {

class EventCauses {
 public:
  // The cause holds while the result lives.
  std::shared_ptr<const void> Begin(admin::CauseScope scope, std::string cause);
  // The oldest cause that may explain this kind of event. Changes run in the order of their
  // arrival.
  std::optional<std::string> Find(admin::EventKind kind);

 private:
  using Cause = std::pair<admin::CauseScope, std::string>;

  std::mutex mutex_;
  std::vector<std::weak_ptr<const Cause>> causes_;
};

// Passes the changes of clients on to `changes`, and names their user as the cause. Engine thread.
class ExplainedChanges final : public SharedChanges {
 public:
  // Borrows all three.
  ExplainedChanges(const Engine& engine, SharedChanges& changes, EventCauses& causes)
      : engine_(engine), changes_(changes), causes_(causes) {}

  void Submit(std::vector<SharedEdit> edits, Done done) override;

 private:
  const Engine& engine_;
  SharedChanges& changes_;
  EventCauses& causes_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_EVENTS_EVENT_CAUSES_H_
