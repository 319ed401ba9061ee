#include "node/cluster/control/generation_guard.h"

#include <algorithm>

namespace slotmesh::node {

void GenerationGuard::Step(absl::Time now, const Own& own) {
  if (own.generation != own_.generation) contested_ = following_ = false;
  own_ = own;
  if (own.has_majority) majority_seen_ = now;
  if (own.ledger_works && !following_) surveyed_ = absl::InfinitePast();
}

bool GenerationGuard::Keeps(absl::Time now, absl::Time since) const {
  if (own_.generation == 0 || now - surveyed_ < kSurveyLasts) return false;
  return contested_ || now - since < 2 * node_timeout_;
}

bool GenerationGuard::KeepsGeneration(absl::Time now) const {
  return Keeps(now, std::max(started_, majority_seen_));
}

GenerationGuard::Verdict GenerationGuard::Judge(absl::Time now, const Lineage& sender) {
  if (sender.generation == 0 || sender.generation == own_.generation) return Verdict::kAccept;
  if (sender.generation < own_.generation) return Verdict::kEarlier;
  following_ = now - surveyed_ < kSurveyLasts;
  if (sender.forked_at == 0) return KeepsGeneration(now) ? Verdict::kRefuse : Verdict::kAccept;
  if (own_.sequence > sender.forked_at) contested_ = true;
  return Keeps(now, majority_seen_) ? Verdict::kRefuse : Verdict::kAccept;
}

}  // namespace slotmesh::node
