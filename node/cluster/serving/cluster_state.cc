#include "node/cluster/serving/cluster_state.h"

#include <algorithm>
#include <utility>

#include "node/cluster/link/peers.h"
#include "node/cluster/serving/request_needs.h"
#include "node/engine/command_context.h"
#include "node/engine/failover_pause.h"
#include "node/resp/errors.h"
#include "slots/base/host_port.h"
#include "slots/base/strings.h"
#include "slots/hash_slot.h"
#include "slots/redirect.h"
#include "slots/whole_slots.h"

namespace slotmesh::node {
namespace {

// REQUIRES: the shard has a hash slot.
std::string PrimaryInWords(const slots::SlotMap& map, const slots::ShardInfo& shard) {
  const slots::NodeInfo* const node = map.FindNode(shard.primary);
  if (node == nullptr) return StrCat("the primary of slot ", shard.slots.Ranges().front().first);
  return StrCat("the primary ", JoinHostPort(node->ip, slots::ClientPort(*node, /*tls=*/false)));
}

bool MayPark(const SlotRequest& request, const Client& client) {
  return client.host() != nullptr && request.origin == RequestOrigin::kClient;
}

// REQUIRES: the outcome is not kServe.
RefusalCode CodeOf(slots::RouteOutcome outcome) {
  switch (outcome) {
    case slots::RouteOutcome::kCrossSlot:
      return RefusalCode::kCrossSlot;
    case slots::RouteOutcome::kTryAgain:
      return RefusalCode::kTryAgain;
    case slots::RouteOutcome::kDown:
      return RefusalCode::kClusterDown;
    case slots::RouteOutcome::kDownReadsOnly:
      return RefusalCode::kClusterReadOnly;
    case slots::RouteOutcome::kAsk:
      return RefusalCode::kAsk;
    case slots::RouteOutcome::kMoved:
      return RefusalCode::kMoved;
    case slots::RouteOutcome::kUnserved:
    case slots::RouteOutcome::kServe:
      break;
  }
  return RefusalCode::kSlotNotServed;
}

}  // namespace

slots::IpFamily FamilyOf(const Client& client) {
  return client.address.starts_with('[') ? slots::IpFamily::kV6 : slots::IpFamily::kV4;
}

ClusterState::ClusterState(ControlLink& link, Engine& engine)
    : link_(link), engine_(engine), picture_(link.picture()) {
  view_.emplace(*picture_->map, link_.self(), open_slots_);
  TakeOpenSlots();
  FindDownReason();
  constexpr int64_t kFirstMapMillis = 1000;
  if (picture_->remembered != nullptr) map_awaited_until_ms_ = engine_.now_ms + kFirstMapMillis;
}

bool ClusterState::Refresh() {
  const std::shared_ptr<const ClusterPicture> before = picture_;
  std::shared_ptr<const ClusterPicture> next = link_.picture();
  if (before_map_ != nullptr && next->map != before->map) before_map_();
  if (follower_ != nullptr && next != before) follower_->BeforePicture(*next);
  picture_ = std::move(next);
  const bool map_changed = picture_->map != before->map;
  if (map_changed) {
    view_.emplace(*picture_->map, link_.self(), open_slots_);
    for (const slots::NodeInfo& node : before->map->data().nodes) {
      if (map().FindNode(node.id) == nullptr) forgotten_.push_back(node.id);
    }
    while (forgotten_.size() > kForgottenMax) forgotten_.pop_front();
  }
  if (map_changed) TakeOpenSlots();
  if (map_changed) AwaitLease(*before);
  if (map_changed && any_fence_ && !refused_.empty()) {
    refused_ &= view_->self_shard == nullptr ? slots::SlotSet() : view_->self_shard->slots;
    FenceChanged();
  }
  if (map_changed) ForgetSlots();
  const bool was_down = !down_reason_.empty();
  FindDownReason();
  // Who waits for keys may have to wait elsewhere.
  if (map_changed || was_down == down_reason_.empty()) engine_.key_waiters.CheckAll();
  if (follower_ != nullptr && picture_ != before) follower_->AfterPicture();
  if (after_map_ != nullptr && map_changed) after_map_();
  if (safety_ != nullptr && picture_ != before) safety_->OnPicture();
  return map_changed;
}

void ClusterState::ForgetSlots() {
  engine_.messages.pubsub.CloseShardChannels(
      [this](std::string_view channel) { return !IsMine(slots::HashSlot(channel)); });
  if (engine_.slot_stats == nullptr) return;
  const slots::SlotSet own = self_shard() == nullptr ? slots::SlotSet() : self_shard()->slots;
  SlotStats& stats = *engine_.slot_stats;
  for (const slots::SlotRange& range : own.Complement().Ranges()) {
    for (int slot = range.first; slot <= range.last; ++slot) stats.Reset(slot);
  }
}

void ClusterState::AwaitLease(const ClusterPicture& before) {
  if (self_shard() == nullptr || self_shard()->primary != self_id()) return;
  const slots::ShardInfo* had = before.map->ShardOf(self_id());
  if (had != nullptr && had->primary == self_id()) return;
  lease_awaited_until_ms_ = engine_.now_ms + engine_.config.cluster_node_timeout;
  NoteTimedWork();
}

// If the ledger has just lost its leader, the next one commits the hand-over only a node timeout
// after its election (SAFETY 6).
void ClusterState::AwaitHandOver() {
  lease_awaited_until_ms_ = engine_.now_ms + 2 * engine_.config.cluster_node_timeout;
  NoteTimedWork();
}

void ClusterState::EndWaitForLease() {
  if (lease_awaited_until_ms_ == 0) return;
  const bool late = engine_.now_ms >= lease_awaited_until_ms_ || !IsPrimary();
  if (!late && !HasLease(engine_.clock.MonotonicNanos())) return;
  // A lease that holds now does not end the period. After AwaitHandOver(), the control thread may
  // not have given it up yet.
  if (late) lease_awaited_until_ms_ = 0;
  ReleaseUnfenced();
}

void ClusterState::EndWaitForMap() {
  if (map_awaited_until_ms_ == 0) return;
  if (!picture_->has_majority && engine_.now_ms < map_awaited_until_ms_) return;
  map_awaited_until_ms_ = 0;
  ReleaseUnfenced();
}

void ClusterState::ReleaseUnfenced() {
  engine_.parking.Release([this](const ParkingLot::Place& place) {
    if (place.reason != ParkReason::kFence) return false;
    if (place.slot < 0) return fenced_writes_.empty();
    const auto slot = static_cast<slots::Slot>(place.slot);
    return !fenced_writes_.Contains(slot) && !expected_.Contains(slot);
  });
}

void ClusterState::RunLater() {
  for (const std::function<void()>& task : std::exchange(later_, {})) task();
}

// What the ledger says of this node's shard. The other side is the primary of its shard, whoever
// that was when the slot was opened.
void ClusterState::TakeOpenSlots() {
  open_slots_.Clear();
  if (self_shard() == nullptr) return;
  const auto primary_now = [this](const slots::NodeId& node) {
    const slots::ShardInfo* shard = map().ShardOf(node);
    return shard == nullptr ? node : shard->primary;
  };
  for (const ledger::OpenedSlot& open : picture_->decided->opened) {
    if (open.shard != self_shard()->id) continue;
    if (!open.migrating_to.is_zero()) {
      open_slots_.SetMigrating(open.slot, primary_now(open.migrating_to));
    } else {
      open_slots_.SetImporting(open.slot, primary_now(open.importing_from));
    }
  }
}

const PeerHealth* ClusterState::FindPeer(const slots::NodeId& node) const {
  return slotmesh::node::FindPeer(*picture_, node);
}

bool ClusterState::IsUp(const slots::NodeId& node) const {
  return node == link_.self() || !IsDead(*picture_, node);
}

bool ClusterState::WasForgotten(const slots::NodeId& node) const {
  return map().FindNode(node) == nullptr &&
         std::find(forgotten_.begin(), forgotten_.end(), node) != forgotten_.end();
}

void ClusterState::FindDownReason() {
  const Config& config = engine_.config;
  down_reason_.clear();
  if (picture_->config.awaited) {
    down_reason_ = "the cluster's users and settings have not arrived yet";
  } else if (!picture_->has_majority) {
    down_reason_ = "no majority of the voters is reachable";
  } else if (picture_->data_missing) {
    down_reason_ = "the data of this node's slots is not here (yet)";
  } else if (config.cluster_require_full_coverage) {
    const int assigned = map().assigned_slots();
    if (assigned != slots::kSlotCount) {
      const int missing = slots::kSlotCount - assigned;
      down_reason_ = StrCat(missing, missing == 1 ? " slot is" : " slots are", " not assigned");
      return FinishRefresh();
    }
    for (const slots::ShardInfo& shard : map().data().shards) {
      if (shard.slots.HashSlots().empty()) continue;
      if (!IsUp(shard.primary)) {
        down_reason_ = StrCat(PrimaryInWords(map(), shard), " is down");
      } else if (shard.primary_boot != picture_->decided->BootOf(shard.primary)) {
        down_reason_ =
            StrCat(PrimaryInWords(map(), shard), " has restarted and does not serve its slots yet");
      }
    }
  }
  FinishRefresh();
}

void ClusterState::FinishRefresh() {
  whole_view_.emplace(map(), link_.self(), open_slots_);
  serves_slots_ = IsPrimary() && !self_shard()->slots.empty();
  lease_tenure_ = picture_->lease_tenure;
  view_->cluster_ok = down_reason_.empty();
  view_->allow_reads_when_down = engine_.config.cluster_allow_reads_when_down;
  view_->allow_pubsubshard_when_down = engine_.config.cluster_allow_pubsubshard_when_down;
}

void ClusterState::SetFence(const slots::SlotSet& slots, Fence fence) {
  fenced_writes_ |= slots;
  if (fence == Fence::kWritesAndReads) fenced_reads_ |= slots;
  FenceChanged();
}

void ClusterState::RefuseSlots(const slots::SlotSet& slots) {
  refused_ |= slots;
  FenceChanged();
  engine_.key_waiters.CheckAll();
}

void ClusterState::FenceChanged() {
  any_fence_ = !fenced_writes_.empty() || !refused_.empty() || !slowed_.empty() ||
               !held_for_modules_.empty();
  fences_writes_ = !fenced_writes_.empty();
  engine_.keyspace.set_frozen(fenced_writes_);
}

void ClusterState::SlowWrites(const slots::SlotSet& slots, bool slow) {
  if (slow) {
    slowed_ |= slots;
    return FenceChanged();
  }
  slowed_ -= slots;
  FenceChanged();
  engine_.parking.Release([&](const ParkingLot::Place& place) {
    if (place.reason != ParkReason::kFence || place.slot < 0) return false;
    const auto slot = static_cast<slots::Slot>(place.slot);
    return slots.Contains(slot) && !fenced_writes_.Contains(slot);
  });
}

void ClusterState::HoldModuleWrites(const slots::SlotSet& slots, bool hold) {
  if (hold) {
    held_for_modules_ |= slots;
    return FenceChanged();
  }
  held_for_modules_ -= slots;
  SlowWrites(slots, false);
}

void ClusterState::ExpectSlots(const slots::SlotSet& slots) { expected_ |= slots; }

void ClusterState::SettleSlots(const slots::SlotSet& slots) {
  expected_ -= slots;
  engine_.parking.Release([&](const ParkingLot::Place& place) {
    return place.reason == ParkReason::kFence && place.slot >= 0 &&
           slots.Contains(static_cast<slots::Slot>(place.slot));
  });
}

void ClusterState::LiftFence(const slots::SlotSet& slots) {
  fenced_writes_ -= slots;
  fenced_reads_ -= slots;
  FenceChanged();
  engine_.parking.Release([&](const ParkingLot::Place& place) {
    if (place.reason != ParkReason::kFence) return false;
    if (place.slot < 0 || wide_fences_) return fenced_writes_.empty();
    return slots.Contains(static_cast<slots::Slot>(place.slot));
  });
}

bool ClusterState::IsHeld(const SlotRequest& request, const Client& client, bool write) const {
  const int slot = request.keys.slot;
  const slots::SlotSet& fenced = write ? fenced_writes_ : fenced_reads_;
  if (slot >= 0 && fenced.Contains(static_cast<slots::Slot>(slot))) return true;
  return write && !slots::IsWholeSlot(slot) && !fenced_writes_.empty() &&
         ChangesAllKeys(request, client);
}

Verdict ClusterState::Admit(const SlotRequest& request, const Client& client) {
  const RequestNeeds needs = NeedsOf(request, client);
  if (request.keys.slot < 0) [[unlikely]] {
    if (picture_->remembered != nullptr && MayListKeys(request, client) &&
        (request.origin == RequestOrigin::kClient || RunsClientRequest(engine_))) {
      return RefuseOrPark({slots::RouteOutcome::kUnserved}, request, client);  // SAFETY 55.
    }
    if (!Has(request.flags, Flag::kWrite)) return std::nullopt;
    if (Verdict verdict = AdmitWithoutKeys(request, client, needs)) return verdict;
  } else if (Verdict verdict = AdmitInSlot(request, client, needs)) {
    return verdict;
  }
  if (!any_fence_) [[likely]]
    return std::nullopt;
  const bool may_wait = MayPark(request, client);
  // Many modules write in commands that declare no flag.
  const bool module_may_write =
      Has(request.flags, Flag::kModule) && !Has(request.flags, Flag::kReadOnly);
  if (!IsHeld(request, client, needs.may_write || module_may_write)) {
    const auto slot = static_cast<slots::Slot>(request.keys.slot);
    const bool slowed =
        request.keys.slot >= 0 && ((needs.may_write && slowed_.Contains(slot)) ||
                                   (module_may_write && held_for_modules_.Contains(slot)));
    const bool waits = slowed || (needs.may_write && holds_all_writes());
    if (waits && may_wait) return Refusal::Wait(ParkReason::kFence);
    return std::nullopt;
  }
  if (may_wait) return Refusal::Wait(ParkReason::kFence);
  return Refusal(RefusalCode::kTryAgain, errors::kTryAgain);
}

[[gnu::always_inline]] inline Verdict ClusterState::AdmitInSlot(const SlotRequest& request,
                                                                const Client& client,
                                                                const RequestNeeds& needs) {
  const auto slot = static_cast<slots::Slot>(request.keys.slot);
  slots::RouteRequest route{.keys = request.keys,
                            .traits = needs.traits,
                            .readonly = client.readonly && !client.single_port,
                            .asking = client.asking};
  // KeySlots counts the mentions of keys. Only an open slot is worth comparing their names.
  if (route.keys.several_keys && open_slots_.Find(slot) != nullptr) [[unlikely]] {
    route.keys.several_keys = NamesDifferentKeys(request, client);
  }
  const bool whole = slots::IsWholeSlot(slot);
  const slots::RouteDecision decision = slots::Route(whole ? *whole_view_ : *view_, route, [&] {
    return PresenceIn(engine_.keyspace, request, client);
  });
  if (!decision.served()) return RefuseOrPark(decision, request, client);
  const bool missing = picture_->data_missing || (any_fence_ && refused_.Contains(slot));
  if (missing && IsMine(slot)) [[unlikely]] {
    return Refusal(RefusalCode::kSlotNotServed, errors::kSlotNotServed);
  }
  // A synced connection must never read stale data (SAFETY 11). The same holds for a client of the
  // single port, because it cannot learn that its node is cut off.
  const bool needs_lease = Has(needs.traits, slots::RouteTrait::kWrite) || whole ||
                           (IsSynced(engine_, client) && IsPrimary());
  if (!needs_lease && !(needs.may_write && IsPrimary())) return std::nullopt;
  if (AwaitsLease(request, client)) [[unlikely]]
    return Refusal::Wait(ParkReason::kFence);
  if (HasLease(engine_.turn_ns)) [[likely]]
    return std::nullopt;
  // A script that declares nothing may only read. Unless such reads are wanted, it gets CLUSTERDOWN
  // before it starts, because clients retry that error and not the failure of a script.
  const bool may_read = engine_.config.cluster_allow_reads_when_down;
  if (may_read && !needs_lease && !needs.module_may_replicate) return std::nullopt;
  return Refusal(RefusalCode::kClusterDown, errors::kClusterDown);
}

Refusal ClusterState::RefuseOrPark(const slots::RouteDecision& decision, const SlotRequest& request,
                                   const Client& client) const {
  const bool arrives = decision.outcome == slots::RouteOutcome::kMoved &&
                       expected_.Contains(static_cast<slots::Slot>(request.keys.slot));
  if ((arrives || map_awaited_until_ms_ != 0) && MayPark(request, client))
    return Refusal::Wait(ParkReason::kFence);
  // A restarted node has an empty map until it reaches a majority, but the slots have owners.
  if (decision.outcome == slots::RouteOutcome::kUnserved && picture_->remembered != nullptr)
    return Refusal(RefusalCode::kClusterDown, errors::kClusterDown);
  return Refusal(CodeOf(decision.outcome), RefusalText(decision, client));
}

// SAFETY 35.
Verdict ClusterState::AdmitWithoutKeys(const SlotRequest& request, const Client& client,
                                       const RequestNeeds& needs) {
  if (AwaitsLease(request, client)) return Refusal::Wait(ParkReason::kFence);
  if (!needs.writes || HasLease(engine_.turn_ns)) return std::nullopt;
  // A later check answers clients with LOADING. Any other write comes from the files.
  if (engine_.loading.active && !Has(request.flags, Flag::kLoading)) return std::nullopt;
  if (!engine_.replication.is_replica) {
    return Refusal(RefusalCode::kClusterDown, errors::kClusterDown);
  }
  // A read-only replica refuses clients and scripts in a check of its own, in the peers' order.
  const bool passes = request.origin == RequestOrigin::kModule ? !RunsClientRequest(engine_)
                                                               : engine_.config.replica_read_only;
  if (passes) return std::nullopt;
  return Refusal(RefusalCode::kWritesRefused, errors::kReadOnly);
}

inline bool ClusterState::AwaitsLease(const SlotRequest& request, const Client& client) const {
  if (engine_.now_ms >= lease_awaited_until_ms_) [[likely]]
    return false;
  // In a hand-over, a lease that still holds may end before the reply leaves.
  const bool usable = HasLease(engine_.turn_ns) && !IsPausedForFailover(engine_);
  return !usable && MayPark(request, client);
}

std::string ClusterState::RefusalText(const slots::RouteDecision& decision,
                                      const Client& client) const {
  const auto endpoints =
      static_cast<slots::EndpointType>(engine_.config.cluster_preferred_endpoint_type);
  return slots::RouteErrorText(decision, endpoints, client.tls, FamilyOf(client));
}

bool ClusterState::HasAllOf(slots::Slot slot) const {
  return IsMine(slot) && open_slots_.Find(slot) == nullptr && !fenced_reads_.Contains(slot) &&
         !refused_.Contains(slot);
}

slots::SlotSet ClusterState::ReadableSlots() const {
  if (self_shard() == nullptr || picture_->data_missing) return {};
  slots::SlotSet readable = self_shard()->slots;
  readable -= fenced_reads_;
  readable -= refused_;
  return readable;
}

bool ClusterState::AreReadable(const slots::SlotSet& slots) const {
  return self_shard() != nullptr && !picture_->data_missing &&
         self_shard()->slots.ContainsAll(slots) && !fenced_reads_.Intersects(slots) &&
         !refused_.Intersects(slots);
}

bool ClusterState::MayChange(slots::Slot slot) {
  if (self_shard() == nullptr || self_shard()->primary != self_id()) return false;
  if (!IsMine(slot)) return true;
  return !fenced_writes_.Contains(slot) && !refused_.Contains(slot) && MayAcknowledge();
}

bool ClusterState::MayAcknowledge() { return HasLease(engine_.clock.MonotonicNanos()); }

}  // namespace slotmesh::node
