// Confirmation is the step machine that decides when a primary's batch counts as written.
//
// A batch counts once a replica has it too, if the primary has a replica that answers. The machine
// uses WAIT, because one synced write would change how the shard fails over from then on.
//
// WAIT counts the replicas that have acknowledged the connection's last write. On a connection that
// keeps writing, only a WAIT that blocks would notice a new replica. So the driver has a second
// connection, the probe, which does not write. When the replicas fall silent, the two connections
// swap roles. The probe then counts only replicas that have caught up with the unconfirmed batch.
//
// Pure and thread-compatible.
#ifndef SLOTMESH_ADMIN_WRITER_CONFIRMATION_H_
#define SLOTMESH_ADMIN_WRITER_CONFIRMATION_H_

#include <cstdint>

#include "absl/time/time.h"
#include "node/resp/reply_reader.h"

namespace slotmesh::admin {

class Confirmation {
 public:
  // Longer than the default node timeout, after which a primary that is cut off refuses writes.
  static constexpr absl::Duration kReplicaPatience = absl::Seconds(5);

  enum class Step : uint8_t {
    // The driver sends a request, and passes the reply to OnReply.
    kCountReplicas,  // WAIT 0 on the probe.
    kAwaitReplica,   // WAIT 1 with a short timeout.
    kCheckOwner,     // A write that changes nothing.
    // These end the confirmation.
    kDone,
    kSwapConnections,  // As kDone, but the replicas are silent.
    kRetry,            // The batch may be lost. The last reply says why.
  };

  explicit Confirmation(bool has_replica = false) : has_replica_(has_replica) {}

  // Call when the primary has replied to all writes of a batch.
  Step Begin(absl::Time now);
  Step OnReply(absl::Time now, const node::ReplyValue& reply);

 private:
  Step After(absl::Time now, const node::ReplyValue& reply);

  Step step_ = Step::kDone;
  absl::Time deadline_;
  bool has_replica_;
  bool refuses_wait_ = false;  // The user lacks the right, or the server lacks the command.
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_WRITER_CONFIRMATION_H_
