#include "node/member/member_role.h"

#include <algorithm>
#include <utility>

#include "node/cluster/link/promotion.h"
#include "node/cluster/policy/count_keys.h"
#include "node/engine/server_observer.h"
#include "node/member/holdings.h"
#include "node/process/engine_pulse.h"
#include "node/types/extension_type.h"
#include "slots/base/strings.h"
#include "slots/redirect.h"

namespace slotmesh::node {

MemberRole::MemberRole(const Dependencies& dependencies)
    : ShardRole(/*in_cluster=*/true), deps_(dependencies), state_(dependencies.state) {
  deps_.engine.role = this;
}

MemberRole::~MemberRole() { deps_.engine.role = &deps_.engine.standalone; }

void MemberRole::OnLoaded() {
  loaded_ = true;
  loaded_offset_ = deps_.replication.copied_offset();
  FollowMap();
}

void MemberRole::FollowMap() {
  if (!loaded_) return;
  const slots::ShardInfo* shard = state_.self_shard();
  const bool is_replica = shard != nullptr && !state_.IsPrimary();
  const slots::NodeInfo* primary = is_replica ? state_.map().FindNode(shard->primary) : nullptr;
  if (primary == nullptr) {
    (void)deps_.replication.FollowNobody();
  } else {
    const bool by_tls = deps_.engine.config.tls_replication;
    deps_.replication.FollowMember(primary->id.ToHex(), primary->ip,
                                   slots::ClientPort(*primary, by_tls));
  }
  Tell(deps_.engine, &ServerObserver::OnClusterPicture);
}

const ledger::InSyncSet* MemberRole::OwnInSyncSet() const {
  const slots::ShardInfo* shard = state_.self_shard();
  return shard == nullptr ? nullptr : state_.picture().decided->FindInSync(shard->id);
}

void MemberRole::Tick() {
  // After a longer gap, the process has been stopped, and its picture is out of date.
  constexpr int64_t kGapMillisMax = 2000;
  const int64_t gap_ms = deps_.engine.now_ms - std::exchange(last_tick_ms_, deps_.engine.now_ms);
  const bool informed = state_.picture().has_majority && gap_ms >= 0 && gap_ms <= kGapMillisMax;
  majority_ms_ = informed ? majority_ms_ + gap_ms : 0;
  const PrimaryLink* link = deps_.replication.link();
  const slots::ShardInfo* shard = state_.self_shard();
  if (link == nullptr || link->connected() || shard == nullptr) {
    missed_ms_ = 0;
  } else if (informed && state_.IsUp(shard->primary)) {
    missed_ms_ += gap_ms;
  }
}

uint64_t MemberRole::OfferedOffset() const {
  const Replication& replication = deps_.replication;
  // Until a restarted primary resumes, its own deletions must not make its files seem newer.
  if (state_.IsPrimary() && !GivesCopies()) return loaded_offset_;
  if (state_.self_shard() == nullptr || state_.IsPrimary()) return replication.copied_offset();
  // An in-sync replica has every acknowledged write, however long its link has been down. It may
  // never have reached the current primary, which may have died while it took over.
  const ledger::InSyncSet* set = OwnInSyncSet();
  const bool in_sync = set != nullptr && set->Has({state_.self_id(), state_.link().boot()});
  if (in_sync && set->synced) return replication.kept_offset();
  const Config& config = deps_.engine.config;
  const PrimaryLink* link = replication.link();
  const bool down = link != nullptr && !link->connected();
  int64_t down_ms = down ? deps_.engine.now_ms - link->down_since_ms() : 0;
  // A primary that wrote while this node was cut off would have removed it from the set. After a
  // node timeout with a majority, the node would know that.
  if (in_sync && majority_ms_ >= config.cluster_node_timeout)
    down_ms = std::min(down_ms, missed_ms_);
  const int64_t factor = config.cluster_replica_validity_factor;
  const int64_t valid_ms =
      config.cluster_node_timeout * factor + config.repl_ping_replica_period * 1000;
  return factor == 0 || down_ms <= valid_ms ? replication.copied_offset() : 0;
}

std::optional<uint64_t> MemberRole::KeysWithoutOffset() const {
  const slots::ShardInfo* shard = state_.self_shard();
  const PrimaryLink* link = deps_.replication.link();
  if (!loaded_ || shard == nullptr || link == nullptr || OfferedOffset() > 0) return std::nullopt;
  const bool copying = link->state() == PrimaryLink::State::kReceiving ||
                       link->state() == PrimaryLink::State::kLoading;
  if (copying || deps_.engine.loading.active) return std::nullopt;
  return CountKeys(deps_.engine.keyspace, shard->slots);
}

// A member that this process has never heard does not count, or each restart beside a dead member
// would stop these writes. If it is an older replica, it notes what it skips (skipped_writes.h).
Verdict MemberRole::AdmitExtensionWrite(uint32_t protocol) const {
  if (state_.picture().protocol >= protocol) return std::nullopt;
  return Refusal(RefusalCode::kWritesRefused,
                 "ERR a member of the cluster runs an older version of slotmesh that lacks this "
                 "data type. Upgrade or remove that member first");
}

int64_t MemberRole::InSyncCopies() const {
  const InSync& in_sync = deps_.synced_writes.in_sync();
  return in_sync.decided().primary ? in_sync.copies() : 0;
}

// A restarted node asks this before it has reached a majority, to decide which files it may load.
bool MemberRole::PromisesSyncedWrites() const {
  const ledger::InSyncSet* set = OwnInSyncSet();
  const ledger::View* const stored = deps_.stored_view;
  if (state_.picture().remembered != nullptr && stored != nullptr) {
    const slots::ShardInfo* const shard = state_.picture().remembered->ShardOf(state_.self_id());
    if (shard != nullptr) set = stored->FindInSync(shard->id);
  }
  return set != nullptr && set->synced;
}

bool MemberRole::GivesCopies() const {
  const slots::ShardInfo* shard = state_.self_shard();
  return shard != nullptr && shard->primary == state_.self_id() &&
         shard->primary_boot == state_.link().boot() && !state_.picture().data_missing;
}

std::string MemberRole::ProcessName() const {
  return StrCat(state_.self_id().ToHex(), ":", state_.link().boot());
}

// Prefers the node id, because a replica may connect from another address than it announces.
// Replicas of older versions send no id.
std::optional<ledger::NodeBoot> MemberRole::FindReplica(const ReplicaAddress& replica) const {
  const slots::ShardInfo* shard = state_.self_shard();
  for (const slots::NodeInfo& node : state_.map().data().nodes) {
    const bool ours = shard != nullptr && node.shard == shard->id && node.id != state_.self_id();
    const bool there = (node.port == replica.port || node.tls_port == replica.port) &&
                       (node.ip == replica.host || node.hostname == replica.host);
    if (ours && (replica.node.is_zero() ? there : node.id == replica.node)) {
      return ledger::NodeBoot{node.id, state_.picture().decided->BootOf(node.id)};
    }
  }
  return std::nullopt;
}

bool MemberRole::MayTakeOver(const ReplicaAddress& replica) const {
  const std::optional<ledger::NodeBoot> taker = FindReplica(replica);
  if (!taker.has_value()) return false;
  const ledger::View& view = *state_.picture().decided;
  const slots::ShardInfo& shard = *state_.self_shard();
  // A shutdown hands over to a standby, which may be at a far site, only as the last resort.
  const auto is_preferred = [&](const slots::NodeId& id) {
    return state_.IsUp(id) && MayBePromotedUnasked(view, shard, *state_.map().FindNode(id));
  };
  const bool yields = state_.map().FindNode(taker->node)->labels.no_failover &&
                      deps_.replication.failover().chooses_target() &&
                      std::ranges::any_of(shard.replicas, is_preferred);
  return !yields && MayBePromoted(view, shard, *taker);
}

bool MemberRole::HandOver(const ReplicaAddress& replica, std::function<void(bool)> done) {
  const std::optional<ledger::NodeBoot> found = FindReplica(replica);
  if (found.has_value()) {
    HandOverTo(*state_.picture().decided, *state_.self_shard(), *found, std::move(done));
  } else {
    done(false);
  }
  return true;
}

void MemberRole::HandOverTo(const ledger::View& view, const slots::ShardInfo& shard,
                            const ledger::NodeBoot& replica, std::function<void(bool)> done) {
  const auto is_up = [this](const slots::NodeId& node) { return state_.IsUp(node); };
  deps_.approve_replies();
  state_.AwaitHandOver();
  passes_safe_replies_until_ms_ = deps_.engine.now_ms + deps_.engine.config.cluster_node_timeout;
  state_.set_hands_over(true);
  state_.link().GiveUpLease(true);
  state_.link().Propose(PromoteOnRequest(view, shard, replica, is_up),
                        [this, done = std::move(done)](const absl::Status& status) {
                          passes_safe_replies_until_ms_ = 0;
                          if (!status.ok()) state_.link().GiveUpLease(false);
                          state_.Refresh();
                          FollowMap();
                          state_.set_hands_over(false);
                          done(status.ok());
                        });
}

// A held reply needs the lease. Early in a hand-over new requests wait, so a reply belongs to an
// earlier request, such as a wait that has just timed out. Later replies could show stale data.
bool MemberRole::HoldsReply(uint64_t offset) {
  if (deps_.engine.now_ms < passes_safe_replies_until_ms_ && IsSafe(offset)) return false;
  return deps_.synced_writes.HoldsReply(offset);
}

bool MemberRole::StagesMoves() const { return !deps_.staged.empty() || deps_.imports_running(); }

bool MemberRole::ServesSlots() const { return state_.serves_slots(); }

// A slow command must not cause a failover.
void MemberRole::EngineTurned() { deps_.engine_turned(EngineSilenceMax(deps_.engine.config)); }

}  // namespace slotmesh::node
