// Moves from the first node of a MoveWorld to the second, under random writes of the first one's
// clients, with every order of events.
//
// Not thread-safe.
#ifndef SLOTMESH_NODE_CLUSTER_MIGRATION_TESTING_MOVE_WRITERS_H_
#define SLOTMESH_NODE_CLUSTER_MIGRATION_TESTING_MOVE_WRITERS_H_

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "node/cluster/migration/testing/move_world.h"
#include "node/types/unix_millis.h"
#include "slots/slot_set.h"

namespace slotmesh::node {

class MoveWriters {
 public:
  // A request on keys of this tag.
  using Requests = std::function<std::vector<std::string>(std::string_view tag, UnixMillis now)>;

  // Connects one client for each element of `databases`.
  MoveWriters(MoveWorld& world, std::vector<std::string_view> tags, Requests requests,
              const std::vector<int>& databases = {0, 1, 0, 1});

  // A request or a transaction, on one of the tags.
  void WriteOne();
  void Stop() { clients_.clear(); }
  // Requests that had to wait although no slot was fenced.
  int waits() const { return waits_; }

 private:
  MoveWorld& world_;
  std::vector<std::string_view> tags_;
  Requests requests_;
  std::vector<std::unique_ptr<MoveClient>> clients_;
  int waits_ = 0;
};

// Moves the slots. Fails the test unless the target shows nothing before the commit, and then
// exactly what the source had when it fenced.
void MoveUnderWrites(MoveWorld& world, MoveWriters& writers, const slots::SlotSet& slots);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_MIGRATION_TESTING_MOVE_WRITERS_H_
