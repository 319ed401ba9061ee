#include "admin/writer/confirmation.h"

#include <utility>

#include "admin/resp/cause.h"
#include "admin/resp/locate.h"

namespace slotmesh::admin {

Confirmation::Step Confirmation::Begin(absl::Time now) {
  deadline_ = now + kReplicaPatience;
  if (refuses_wait_) return step_ = Step::kDone;
  return step_ = has_replica_ ? Step::kAwaitReplica : Step::kCountReplicas;
}

Confirmation::Step Confirmation::OnReply(absl::Time now, const node::ReplyValue& reply) {
  return step_ = After(now, reply);
}

Confirmation::Step Confirmation::After(absl::Time now, const node::ReplyValue& reply) {
  if (reply.is_error() && IsTransientError(reply.text)) return Step::kRetry;
  switch (step_) {
    case Step::kCountReplicas:
      // A primary that has just stepped down refuses WAIT too.
      if (reply.is_error()) return Step::kCheckOwner;
      has_replica_ = reply.integer > 0;
      return has_replica_ ? Step::kAwaitReplica : Step::kDone;
    case Step::kAwaitReplica:
      if (reply.is_error()) return Step::kRetry;
      if (reply.integer > 0) return Step::kDone;
      return now < deadline_ ? Step::kAwaitReplica : Step::kCheckOwner;
    case Step::kCheckOwner:
      if (std::exchange(has_replica_, false)) return Step::kSwapConnections;
      refuses_wait_ = true;
      return Step::kDone;
    case Step::kDone:
    case Step::kSwapConnections:
    case Step::kRetry:
      break;
  }
  return step_;
}

}  // namespace slotmesh::admin
