#include "node/cluster/single/creator.h"

#include "slots/base/strings.h"

namespace slotmesh::node {

std::string DatabaseCreator::Create(const slots::DatabaseName& name,
                                    const slots::ShardInfo* shard) {
  // A log with databases cannot join another, so a cluster that is still forming must have none.
  const int assigned = state_.map().assigned_slots();
  if (assigned == 0 ||
      (assigned < slots::kSlotCount && engine_.config.cluster_require_full_coverage)) {
    return StrCat("the cluster has assigned ", assigned, " of its ", slots::kSlotCount, " slots");
  }
  const Key key(name.user, name.number);
  Attempt& attempt = attempts_[key];
  if (attempt.under_way || engine_.now_ms - attempt.ended_ms < kRetryMillis) return attempt.refusal;
  if (shard == nullptr) shard = ShardOfSpace(state_.picture(), name.user);
  if (shard == nullptr) shard = LeastLoadedShard(state_.picture(), bytes_of_);
  if (shard == nullptr) return {};
  attempt.under_way = true;
  std::string refusal = attempt.refusal;
  state_.link().Propose(
      ledger::DatabaseCreated{.name = name,
                              .limit = InheritedLimit(*state_.picture().decided, name.user),
                              .shard = shard->id},
      lifetime_.Guard([this, key](const absl::Status& status) { OnAnswer(key, status); }));
  return refusal;
}

void DatabaseCreator::OnAnswer(const Key& key, const absl::Status& status) {
  if (status.ok()) {
    attempts_.erase(key);
    return on_created_();
  }
  const bool may_come = absl::IsAlreadyExists(status) || absl::IsUnavailable(status);
  attempts_[key] = {.ended_ms = engine_.now_ms,
                    .refusal = may_come ? "" : std::string(status.message())};
}

}  // namespace slotmesh::node
