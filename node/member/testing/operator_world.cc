#include "node/member/testing/operator_world.h"

#include <algorithm>
#include <iterator>

#include "admin/view/stand_in.h"
#include "node/cluster/link/promotion.h"
#include "node/member/admin_requests.h"
#include "node/member/holdings.h"
#include "slots/base/status_macros.h"

namespace slotmesh::node {
namespace {

using admin::Symptom;
using machine_sim::kNodeTimeout;

uint64_t CountIn(const std::set<OperatorWorld::Key>& keys, const slots::SlotSet& slots) {
  return std::ranges::count_if(keys, [&](const auto& key) { return slots.Contains(key.first); });
}

// No fault strikes node 1, so the ledger always has a majority.
ledger::Change OnlyVoter() { return ledger::VotersChanged{{machine_sim::NodeOf(1)}}; }

// The picture of a node that is in a cluster of its own.
ClusterPicture LonePicture(int number) {
  constexpr int kFirstLoneId = 100;  // Above the ids of all shards.
  machine_sim::Log log(machine_sim::IdOf<slots::LogId>(kFirstLoneId + number));
  log.MustApply(ledger::MemberJoined{machine_sim::InfoOf(number), 1});
  log.MustApply(ledger::ShardCreated{machine_sim::ShardOf(kFirstLoneId + number),
                                     {machine_sim::NodeOf(number), 1}});
  return {.map = log.state().map(), .decided = log.state().SharedView()};
}

}  // namespace

OperatorWorld::OperatorWorld() : nodes_(6) {
  machine_sim::Log log;
  const slots::SlotSet thirds[] = {slots::SlotSet::Of(0, 5460), slots::SlotSet::Of(5461, 10922),
                                   slots::SlotSet::Of(10923, 16383)};
  for (int shard = 0; shard < 3; ++shard) {
    log.AddPrimary(shard, shard, thirds[shard]);
    log.AddReplica(shard + 3, shard);
    log.SetSynced(shard, true);
  }
  log.MustApply(OnlyVoter());
  ledger_ = {.map = log.state().map(), .decided = log.state().SharedView()};
  Tick();
  for (const slots::SlotSet& third : thirds) Write(*third.First());
}

int OperatorWorld::AddFreshNode() {
  nodes_.emplace_back();
  return size() - 1;
}

int OperatorWorld::NumberOf(const slots::NodeId& id) {
  int number = 0;
  while (machine_sim::NodeOf(number) != id) ++number;
  return number;
}

bool OperatorWorld::IsMember(int number) const {
  return map().FindNode(machine_sim::NodeOf(number)) != nullptr;
}

bool OperatorWorld::IsDeclaredDead(int number) const {
  return !Runs(number) && now_ - nodes_[number].silent_since >= kNodeTimeout;
}

bool OperatorWorld::Serves(int number) const {
  const slots::ShardInfo* const shard = map().ShardOf(machine_sim::NodeOf(number));
  return shard != nullptr && shard->primary == machine_sim::NodeOf(number) &&
         shard->primary_boot == nodes_[number].boot && !nodes_[number].lacks_files;
}

uint64_t OperatorWorld::ShardKeys(int number) const {
  const slots::ShardInfo* const shard = map().ShardOf(machine_sim::NodeOf(number));
  return shard == nullptr ? 0 : CountIn(nodes_[number].keys, shard->slots);
}

uint64_t OperatorWorld::OfferedOffset(int number) const {
  const Node& node = nodes_[number];
  const slots::NodeId id = machine_sim::NodeOf(number);
  const slots::ShardInfo* const shard = map().ShardOf(id);
  if (shard == nullptr || shard->primary == id) return node.offset;
  const bool in_sync = ledger_.decided->FindInSync(shard->id)->Has({id, node.boot});
  return in_sync || (node.copied && node.primary == shard->primary) ? node.offset : 0;
}

void OperatorWorld::Sleep(absl::Duration duration) {
  for (const absl::Time end = now_ + duration; now_ < end;) {
    now_ = std::min(end, next_tick_);
    if (now_ < next_tick_) break;
    next_tick_ += kTick;
    Tick();
  }
}

absl::Status OperatorWorld::Commit(const absl::StatusOr<ledger::Change>& change) {
  RETURN_IF_ERROR(change.status());
  ASSIGN_OR_RETURN(ledger_, PictureAfter(ledger_, *change));
  if (!std::holds_alternative<ledger::MemberLeft>(*change)) return absl::OkStatus();
  has_removed_ = true;
  return Commit(OnlyVoter());  // PictureAfter() has moved the vote.
}

void OperatorWorld::Tick() {
  for (int number = 0; number < size(); ++number) {
    if (!Runs(number)) continue;
    StepFormerCopy(number);
    Replicate(number);
  }
  const std::shared_ptr<const slots::SlotMap> before = ledger_.map;
  for (const slots::ShardInfo& shard : before->data().shards) RepairShard(shard.id);
}

// A question is answered one tick after it is asked, so faults can come between the two.
void OperatorWorld::StepFormerCopy(int number) {
  Node& node = nodes_[number];
  const int64_t now_ms = absl::ToUnixMillis(now_);
  if (const auto question = std::exchange(node.question, std::nullopt)) {
    const auto stands_in = [&](const FormerCopy::Witness& witness) {
      return admin::CanStandIn(
          HoldingsOf(NumberOf(witness.member.id)),
          {question->shard, question->offset, witness.boot, witness.is_primary});
    };
    node.former_copy.OnAnswer(question->number, std::ranges::any_of(question->witnesses, stands_in),
                              now_ms);
  }
  if (!IsMember(number) && node.keys.empty() && node.primary.is_zero()) return;  // A fresh node.
  FormerCopy::Output out =
      node.former_copy.Step({.picture = IsMember(number) ? ledger_ : LonePicture(number),
                             .self = machine_sim::NodeOf(number),
                             .offset = node.offset,
                             .now_ms = now_ms},
                            [&](const slots::SlotSet& slots) { return CountIn(node.keys, slots); });
  if (out.drop_keys) node.keys.clear();
  node.question = std::move(out.ask);
}

void OperatorWorld::Replicate(int number) {
  Node& node = nodes_[number];
  const slots::ShardInfo* const shard = map().ShardOf(machine_sim::NodeOf(number));
  const bool retains = node.former_copy.state() != FormerCopy::State::kNone;
  node.linked = false;
  if (shard == nullptr || shard->primary == machine_sim::NodeOf(number)) {
    node.primary = node.retained_from = {};
    node.copied = false;
    return;
  }
  if (node.primary != shard->primary) {
    if (node.copied && retains) node.retained_from = node.primary;
    node.copied = node.retained_from == shard->primary;
    node.primary = shard->primary;
  }
  const int primary = NumberOf(shard->primary);
  if (retains || node.link_is_broken || (node.sync_is_slow && !node.copied) || !Runs(primary) ||
      !Serves(primary))
    return;
  node.keys = nodes_[primary].keys;
  node.offset = nodes_[primary].offset;
  node.copied = node.linked = true;
  node.lacks_files = false;
  node.retained_from = {};
}

// Keeps the in-sync set, fails over, or lets a restarted primary resume.
void OperatorWorld::RepairShard(const slots::ShardId& id) {
  const ClusterPicture before = ledger_;
  const ledger::View& view = *before.decided;
  const slots::ShardInfo& shard = *before.map->FindShard(id);
  const int primary = NumberOf(shard.primary);
  const ledger::NodeBoot process{shard.primary, nodes_[primary].boot};
  if (Runs(primary) && Serves(primary)) {
    std::vector<ledger::NodeBoot> set = {process};
    for (const slots::NodeId& replica : shard.replicas) {
      const Node& node = nodes_[NumberOf(replica)];
      if (node.linked) set.push_back({replica, node.boot});
    }
    const ledger::InSyncSet& current = *view.FindInSync(id);
    if (!std::ranges::is_permutation(set, current.members)) {
      Commit(ledger::InSyncChanged{id, shard.epoch, shard.in_sync_version, set}).IgnoreError();
    } else if (!current.synced) {
      Commit(ledger::WriteSafetyChanged{id, shard.epoch, shard.in_sync_version, true})
          .IgnoreError();
    }
    return;
  }
  const bool has_restarted = Runs(primary) && now_ - nodes_[primary].started >= kNodeTimeout / 2;
  if (!has_restarted && !IsDeclaredDead(primary)) return;
  const auto seems_alive = [this](const slots::NodeId& node) {
    return !IsDeclaredDead(NumberOf(node));
  };
  for (const slots::NodeId& replica : shard.replicas) {
    const int number = NumberOf(replica);
    if (!Runs(number) || OfferedOffset(number) == 0 ||
        !MayBePromotedUnasked(view, shard, *before.map->FindNode(replica)))
      continue;
    Commit(PromoteOnFailure(view, shard, {replica, nodes_[number].boot}, seems_alive))
        .IgnoreError();
    return;
  }
  if (has_restarted && !nodes_[primary].lacks_files)
    Commit(ResumePrimary(view, shard, process, seems_alive)).IgnoreError();
}

void OperatorWorld::Write(slots::Slot slot) {
  Tick();
  const slots::ShardInfo* const shard = map().Owner(slot);
  const int primary = shard == nullptr ? 0 : NumberOf(shard->primary);
  if (shard == nullptr || !Runs(primary) || !Serves(primary)) return;
  required_.insert(*nodes_[primary].keys.emplace(slot, ++writes_).first);
  ++nodes_[primary].offset;
  Tick();
}

void OperatorWorld::MoveKeys(const slots::SlotSet& slots, int source, int target) {
  const auto moves = [&](const Key& key) { return slots.Contains(key.first); };
  std::set<Key>& arrived = nodes_[target].keys;
  std::ranges::copy_if(nodes_[source].keys, std::inserter(arrived, arrived.end()), moves);
  std::erase_if(nodes_[source].keys, moves);
  ++nodes_[source].offset;
  ++nodes_[target].offset;
  Tick();
}

void OperatorWorld::Stop(int number, Process how) {
  Node& node = nodes_[number];
  if (Runs(number)) node.silent_since = now_;
  node.process = std::max(node.process, how);
  node.linked = false;
  if (how == Process::kLost) NoteSurvivors();
}

bool OperatorWorld::Revive(int number) {
  Node& node = nodes_[number];
  if (node.process == Process::kRunning || node.process == Process::kLost) return false;
  if (std::exchange(node.process, Process::kRunning) == Process::kFrozen) return true;
  node = {.started = now_,
          .boot = node.boot + 1,
          .keys = std::move(node.keys),
          .offset = node.offset,
          .lacks_files = node.lacks_files};
  if (const slots::NodeInfo* const info = map().FindNode(machine_sim::NodeOf(number)))
    Commit(ledger::MemberUpdated{*info, node.boot, node.boot - 1}).IgnoreError();
  return true;
}

void OperatorWorld::RestartWithoutFiles(int number) {
  if (nodes_[number].process == Process::kLost) return;
  Stop(number, Process::kKilled);
  nodes_[number].keys.clear();
  const slots::ShardInfo* const shard = map().ShardOf(machine_sim::NodeOf(number));
  nodes_[number].lacks_files = shard != nullptr && !shard->slots.empty();
  Revive(number);
  NoteSurvivors();
}

void OperatorWorld::NoteSurvivors() {
  std::set<Key> survivors;
  for (int number = 0; number < size(); ++number) {
    const Node& node = nodes_[number];
    // A copy that its former shard has confirmed counts as gone, although no sync has replaced it.
    const slots::ShardInfo* const shard = map().ShardOf(machine_sim::NodeOf(number));
    const bool is_released = shard != nullptr && node.primary == shard->primary &&
                             ShardKeys(number) == 0 &&
                             node.former_copy.state() == FormerCopy::State::kNone;
    if (node.process != Process::kLost && !is_released)
      survivors.insert(node.keys.begin(), node.keys.end());
  }
  std::erase_if(required_, [&](const Key& key) { return !survivors.contains(key); });
}

std::set<OperatorWorld::Key> OperatorWorld::MissingKeys() const {
  std::set<Key> missing = required_;
  std::erase_if(missing, [this](const Key& key) {
    const slots::ShardInfo* const owner = map().Owner(key.first);
    return owner != nullptr && nodes_[NumberOf(owner->primary)].keys.contains(key);
  });
  return missing;
}

ClusterPicture OperatorWorld::PictureOf(int self) const {
  ClusterPicture picture = ledger_;
  for (const slots::NodeInfo& member : map().data().nodes) {
    const int number = NumberOf(member.id);
    if (number == self) continue;
    const admin::NodeState state = StateOf(number);
    picture.peers.push_back(
        {.node = member.id,
         .state = IsDeclaredDead(number) ? gossip::State::kDead : gossip::State::kAlive,
         .replication_offset = state.replication_offset,
         .held_keys = state.shard_keys});
  }
  picture.data_missing = StateOf(self).report->Has(Symptom::kDataMissing);
  return picture;
}

// The state of a silent node is the one that it had when it stopped.
admin::NodeState OperatorWorld::StateOf(int number) const {
  const Node& node = nodes_[number];
  const slots::NodeId id = machine_sim::NodeOf(number);
  const slots::ShardInfo* const shard = map().ShardOf(id);
  const bool is_replica = shard != nullptr && shard->primary != id;
  admin::NodeState state{
      .id = id,
      .boot = node.boot,
      .health = IsDeclaredDead(number) ? admin::NodeHealth::kFailed : admin::NodeHealth::kOnline,
      .report = admin::HealthReport{.keys = node.keys.size(), .leader_term = 1},
      .replication_offset = OfferedOffset(number),
      .in_sync = shard != nullptr && ledger_.decided->FindInSync(shard->id)->Has({id, node.boot})};
  if (is_replica && state.replication_offset == 0) state.shard_keys = ShardKeys(number);
  state.report->Set(Symptom::kHasMajority);
  state.report->Set(Symptom::kDataMissing, !is_replica && node.lacks_files);
  state.report->Set(node.link_is_broken ? Symptom::kLinkDown : Symptom::kLinkSyncing,
                    is_replica && Runs(number) && !node.linked);
  state.report->Set(Symptom::kCopyRetained,
                    node.former_copy.state() == FormerCopy::State::kUnconfirmed);
  return state;
}

admin::ClusterView OperatorWorld::ViewOf(int self) const {
  admin::ClusterView view{.myself = machine_sim::NodeOf(self),
                          .map = ledger_.map,
                          .own_info = machine_sim::InfoOf(self),
                          .ok = map().assigned_slots() == slots::kSlotCount,
                          .now = now_,
                          .ledger = {.leader = machine_sim::NodeOf(self), .term = 1},
                          .has_seen_removal = has_removed_};
  for (const slots::NodeInfo& member : map().data().nodes)
    view.nodes.push_back(StateOf(NumberOf(member.id)));
  for (const slots::ShardInfo& shard : map().data().shards) {
    if (ledger_.decided->FindInSync(shard.id)->synced) view.synced_shards.push_back(shard.id);
  }
  return view;
}

absl::StatusOr<admin::Holdings> OperatorWorld::HoldingsOf(int number) const {
  if (!Runs(number)) return absl::UnavailableError("it does not answer");
  return admin::Holdings{.keys = nodes_[number].keys.size(),
                         .boot = nodes_[number].boot,
                         .copy = OwnCopyIn(ViewOf(number), Serves(number))};
}

}  // namespace slotmesh::node
