// The needs of a request on the node that runs it, derived from the rows of its commands.
//
// EXEC stands for its queued commands, and each of them is judged by its own row and words. Any
// other request, WATCH included, stands for itself. Engine thread only. NeedsOf() does not
// allocate. The other functions search for the keys, so ClusterState calls them only in open slots.
#ifndef SLOTMESH_NODE_CLUSTER_SERVING_REQUEST_NEEDS_H_
#define SLOTMESH_NODE_CLUSTER_SERVING_REQUEST_NEEDS_H_

#include "node/clients/client.h"
#include "node/engine/engine.h"
#include "node/engine/shard_role.h"
#include "slots/router.h"

namespace slotmesh::node {

struct RequestNeeds {
  slots::RouteTrait traits = slots::RouteTrait::kNone;
  // A handler changes data without a further check. The flags of a script do not count, because
  // each of its commands is admitted by itself.
  bool writes = false;
  // The request writes, or it runs a script or a module's command that may do so.
  bool may_write = false;
  // A module's command may journal an effect without a further check.
  bool module_may_replicate = false;
};

RequestNeeds NeedsOf(const SlotRequest& request, const Client& client);

// True if a command of the request changes keys that it does not name, as FLUSHALL does.
bool ChangesAllKeys(const SlotRequest& request, const Client& client);

// True if the reply to a request without keys may show keys or their names.
bool MayListKeys(const SlotRequest& request, const Client& client);
// True if the request names at least two different keys.
bool NamesDifferentKeys(const SlotRequest& request, const Client& client);
// Which of the request's keys `keyspace` has. A request without keys has all of them.
slots::KeyPresence PresenceIn(Keyspace& keyspace, const SlotRequest& request, const Client& client);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_SERVING_REQUEST_NEEDS_H_
