#include "node/search/cluster/shard_pass.h"

#include <algorithm>
#include <utility>

#include "node/resp/errors.h"
#include "node/search/local/deletion.h"

namespace slotmesh::node::search {
namespace {

constexpr char kNotServing[] = "it lacks the slot or its lease";
constexpr char kKeysMoved[] = "its keys were moving";

}  // namespace

bool ShardPass::Run(Budget& budget) {
  while (phase_ != Phase::kDone) {
    if (RunPhase(budget)) continue;
    if (in_.task != nullptr && budget.ended() && phase_ != Phase::kWaiting) in_.task->Wake();
    return false;
  }
  return true;
}

bool ShardPass::RunPhase(Budget& budget) {
  switch (phase_) {
    case Phase::kNew:
      return Enter(budget);
    case Phase::kListing:
      return ListKeys(budget);
    case Phase::kReading:
      return Read(budget);
    case Phase::kDeleting:
      return DeleteKeys(budget);
    case Phase::kSecuring:
      return AwaitReplicas();
    case Phase::kWaiting:
    case Phase::kDone:
      break;
  }
  return false;
}

std::string_view ShardPass::DescribeObstacle() const {
  if (phase_ == Phase::kSecuring) return "the replicas have not acknowledged the data";
  if (phase_ != Phase::kWaiting) return "the query takes too long";
  if (in_.index.follower().LacksMemory()) return "the index does not fit into maxmemory";
  return in_.index.follower().is_scanning() ? "the index is still being built"
                                            : "the index is busy";
}

bool ShardPass::Enter(Budget& budget) {
  if (in_.index.is_dropped()) return End(CallOutcome::kRefused, "the index has changed");
  if (in_.assignment.share == Share::kCopied && in_.index.follower().is_scanning()) {
    return End(CallOutcome::kRefused, "the index is still being built");
  }
  entered_ = true;
  in_.task == nullptr ? in_.index.EnterFirst(*this, budget) : in_.index.Enter(*this, budget);
  if (phase_ != Phase::kNew) return true;
  if (in_.holdings.Servable(in_.assignment).empty()) return End(CallOutcome::kRefused, kNotServing);
  phase_ = Phase::kWaiting;
  return false;
}

// The index equals the keyspace only at this moment, so the slots must be chosen now.
void ShardPass::OnAdmitted() {
  answer_.served = in_.holdings.Servable(in_.assignment);
  if (in_.is_only_pass && answer_.served != in_.assignment.slots) answer_.served.Clear();
  answer_.moment = in_.holdings.Now();
  scope_ = {.slots = &answer_.served, .excluded_keys = in_.assignment.excluded_keys};
  if (std::exchange(phase_, Phase::kListing) == Phase::kWaiting) in_.task->Wake();
}

void ShardPass::OnDismissed() {
  entered_ = false;
  Release();
  answer_ = {};
  phase_ = Phase::kNew;
  if (in_.task != nullptr) in_.task->Wake();
}

bool ShardPass::ListKeys(Budget& budget) {
  constexpr int64_t kCopyNanos = 50;
  if (answer_.served.empty()) return End(CallOutcome::kRefused, kNotServing);
  const bool deletes = in_.order.purpose == Purpose::kDeletion;
  if (deletes || in_.assignment.share == Share::kLeaving) {
    if (!lister_) lister_.emplace(in_.index.follower().index(), all_documents_, scope_);
    lister_has_matched_ = lister_has_matched_ || lister_->Match(budget);
    if (!lister_has_matched_) return false;
    answer_.keys.reserve(lister_->count());
    const auto add = [&](const Hit& hit) {
      answer_.keys.emplace_back(hit.key);
      budget.Spend(kCopyNanos);
    };
    if (!lister_->Visit(nullptr, budget, add)) return false;
  }
  if (deletes) Release();
  phase_ = deletes ? Phase::kDeleting : Phase::kReading;
  return true;
}

bool ShardPass::Read(Budget& budget) {
  if (!job_) {
    std::optional<TextStatistics> summed;
    if (!in_.order.statistics.empty() && !AddStatistics(in_.order.statistics, &summed.emplace())) {
      return End(CallOutcome::kFailed, "ERR The statistics of a search are malformed");
    }
    job_.emplace(in_.request, in_.index.follower().index(), scope_, std::move(summed));
    if (in_.is_only_pass) job_->AssumeOnlyShard();
  }
  if (in_.order.purpose == Purpose::kStatistics) {
    if (!job_->CollectStatistics(budget)) return false;
    answer_.parts.push_back(EncodeStatistics(job_->statistics()));
    return BeginSecuring();
  }
  const auto find = [&](std::string_view key) {
    return Find(HashKey(in_.engine.keyspace, key), budget);
  };
  const bool done = job_->Run(find, in_.engine.now_ms, budget);
  if (HasLostKeys()) return End(CallOutcome::kInterrupted, kKeysMoved);
  if (!done) return false;
  absl::StatusOr<ShardResult> result = job_->TakeResult();
  if (!result.ok()) return End(CallOutcome::kFailed, WireText(result.status()));
  answer_.parts = std::move(result->parts);
  return BeginSecuring();
}

bool ShardPass::DeleteKeys(Budget& budget) {
  constexpr int64_t kDeletionNanos = 1000;
  Engine& engine = in_.engine;
  const Follower& follower = in_.index.follower();
  const slots::SlotSet servable = in_.holdings.Servable(in_.assignment);
  if (servable.empty()) return End(CallOutcome::kRefused, kNotServing);
  if (const std::string_view refusal = RefusalOfDeletions(engine, in_.order.synced);
      !refusal.empty()) {
    return End(CallOutcome::kFailed, std::string(refusal));
  }
  std::vector<std::string>& keys = answer_.keys;
  while (!keys.empty()) {
    const HashedKey key = HashKey(engine.keyspace, keys.back());
    const slots::Slot slot = follower.SlotOf(key);
    if (!servable.Contains(slot) || !engine.role->MayChange(slot)) {
      return End(CallOutcome::kRefused, kKeysMoved);
    }
    if (!DeleteDocument(engine, follower.database(), *follower.definition(), key)) return Poll();
    keys.pop_back();
    if (!budget.Spend(kDeletionNanos)) return false;
  }
  return BeginSecuring();
}

bool ShardPass::BeginSecuring() {
  Release();
  seen_offset_ = in_.engine.journal.data_offset();
  // The dispatcher holds the reply of a command that has not waited.
  const bool secures =
      in_.order.synced && in_.task != nullptr && in_.assignment.share != Share::kCopied;
  phase_ = secures ? Phase::kSecuring : Phase::kDone;
  return true;
}

// SAFETY 11.
bool ShardPass::AwaitReplicas() {
  ShardRole& role = *in_.engine.role;
  if (!role.MayAcknowledge()) return End(CallOutcome::kRefused, kNotServing);
  if (role.HoldsReply(seen_offset_) && !role.IsSafe(seen_offset_)) return Poll();
  phase_ = Phase::kDone;
  return true;
}

const Entry* ShardPass::Find(const HashedKey& key, Budget& budget) {
  const Follower& follower = in_.index.follower();
  const Entry* entry =
      std::as_const(in_.engine.keyspace).database(follower.database()).FindRaw(key);
  if (entry == nullptr) slots_of_missing_.push_back(follower.SlotOf(key));
  if (entry == nullptr || entry->IsExpired(in_.engine.now_ms)) return nullptr;
  return StillMatches(*entry, budget) ? entry : nullptr;
}

// A document that has changed since the freeze is tested again, in an index of its own.
bool ShardPass::StillMatches(const Entry& entry, Budget& budget) const {
  constexpr int64_t kRecheckNanos = 20'000;
  const Follower& follower = in_.index.follower();
  const Query& query = in_.request.query;
  const UnixMillis now = in_.engine.now_ms;
  if (query.filter.type == Clause::Type::kAll || follower.IsCurrent()) return true;
  budget.Spend(kRecheckNanos / 4);
  if (follower.index().Describes(entry, now)) return true;
  budget.Spend(kRecheckNanos);
  Index alone(follower.definition());
  alone.Update(entry.key(), /*slot=*/0, &entry, now, budget);
  const Scope everywhere;
  Matcher matcher(alone, query, everywhere);
  while (!matcher.Match(budget)) continue;
  return matcher.count() > 0;
}

bool ShardPass::HasLostKeys() {
  if (slots_of_missing_.empty()) return false;
  if (in_.assignment.share == Share::kLeaving) return true;
  const slots::SlotSet servable = in_.holdings.Servable(in_.assignment);
  std::erase_if(slots_of_missing_, [&](slots::Slot slot) { return servable.Contains(slot); });
  return !slots_of_missing_.empty();
}

void ShardPass::Release() {
  job_.reset();
  lister_.reset();
  lister_has_matched_ = false;
  if (std::exchange(entered_, false)) in_.index.Leave(*this);
}

bool ShardPass::Poll() const {
  constexpr int64_t kPollNanos = 500'000;
  if (in_.task != nullptr) in_.task->WakeAt(in_.task->now_ns() + kPollNanos);
  return false;
}

bool ShardPass::End(CallOutcome outcome, std::string reason) {
  Release();
  answer_ = {.outcome = outcome, .reason = std::move(reason)};
  phase_ = Phase::kDone;
  return true;
}

}  // namespace slotmesh::node::search
