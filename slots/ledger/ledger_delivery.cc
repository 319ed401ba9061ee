// Decides which members the leader informs of an entry at once.
//
// By default the leader sends an entry to all voters, and non-voters hear of the new map through
// gossip. redis-cli commits two or three entries for each slot that it moves or assigns, and waits
// for each of them. The leader therefore delivers these entries itself:
//
//   SlotOpened        to the members of the shard, because no other node acts on it
//   SlotsReassigned   to all members, because the tool visits every primary next
//   SlotsAssigned     to all members, unless it is one of the many ranges that form a large cluster
//   EpochBumped       to all members; redis-cli bumps an epoch for each slot that it assigns
//
// A member that misses a delivery catches up with the next heartbeat or gossip beat.
#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "slots/cluster_size.h"
#include "slots/ledger/ledger_impl.h"
#include "slots/ledger/map_codec.h"

namespace slotmesh::ledger {
namespace {

// A delivery repeats the changes before it, because the recipient may not have needed them. This
// number covers the three entries of one slot. A recipient that lacks more asks for them.
constexpr uint64_t kDeliveredChanges = 3;

bool CoversAllSlots(const View& view) {
  int owned = 0;
  for (const slots::ShardInfo& shard : view.map.shards) owned += shard.slots.HashSlots().count();
  return owned == slots::kSlotCount;
}

bool IsDeliveredToAll(const View& view, const Change& change) {
  if (const auto* assigned = std::get_if<SlotsAssigned>(&change)) {
    return !slots::IsLargeCluster(view.members.size()) || assigned->slots.count() == 1 ||
           CoversAllSlots(view);
  }
  return std::holds_alternative<SlotsReassigned>(change) ||
         std::holds_alternative<EpochBumped>(change);
}

bool IsDelivered(const View& view, const Change& change) {
  return std::holds_alternative<SlotOpened>(change) || IsDeliveredToAll(view, change);
}

std::set<NodeId> MembersOfShard(const View& view, const ShardId& id) {
  const slots::ShardInfo* shard = view.FindShard(id);
  if (shard == nullptr) return {};
  std::set<NodeId> members(shard->replicas.begin(), shard->replicas.end());
  members.insert(shard->primary);
  return members;
}

// The members that must not wait for gossip to hear of the change.
std::set<NodeId> Recipients(const View& view, const Change& change) {
  if (const auto* opened = std::get_if<SlotOpened>(&change)) {
    return MembersOfShard(view, opened->shard);
  }
  // Nobody writes to the shard until its members know their roles.
  if (const auto* changed = std::get_if<PrimaryChanged>(&change))
    return MembersOfShard(view, changed->shard);
  if (const auto* assigned = std::get_if<ReplicaAssigned>(&change))
    return MembersOfShard(view, assigned->shard);
  // The source of a move redirects its clients to the target right after the commit.
  if (const auto* moved = std::get_if<MoveCommitted>(&change))
    return MembersOfShard(view, moved->target.shard);
  if (const auto* planned = std::get_if<MovePlanned>(&change)) {
    std::set<NodeId> sides = MembersOfShard(view, planned->source.shard);
    sides.merge(MembersOfShard(view, planned->target.shard));
    return sides;
  }
  std::set<NodeId> recipients;
  if (IsDeliveredToAll(view, change)) {
    for (const NodeBoot& member : view.members) recipients.insert(member.node);
  }
  return recipients;
}

}  // namespace

Index Ledger::Impl::Append(absl::Time now, const Entry& entry, const std::string& bytes,
                           RaftOutput* out) {
  const auto* opened = std::get_if<SlotOpened>(&entry.change);
  if (opened == nullptr) return raft_.Propose(now, bytes, out);
  std::set<NodeId> audience = MembersOfShard(state_.view(), opened->shard);
  audience.insert(entry.proposal.node);
  return raft_.ProposeFor(now, bytes, audience, out);
}

void Ledger::Impl::Deliver(const Entry& entry, const ApplyResult& result, const LogEntry& logged,
                           LedgerOutput* out) const {
  if (!result.changed || result.repeated || !raft_.is_settled_leader()) return;
  std::set<NodeId> recipients = Recipients(state_.view(), entry.change);
  std::erase_if(recipients, [this](const NodeId& node) { return IsVoter(node); });
  if (recipients.empty()) return;
  const LedgerBody changes = NewestChanges(logged);
  for (const NodeId& node : recipients) SendTo(node, changes, out);
}

LedgerBody Ledger::Impl::NewestChanges(const LogEntry& logged) const {
  const View& view = state_.view();
  if (cluster_protocol_ < MapChangesFrame::kSince) {
    return MapReplyFrame{options_.self, logged.index, EncodeView(view)};
  }
  const slots::MapVersion& version = view.map.version;
  const uint64_t count = std::min(kDeliveredChanges, version.sequence);
  std::optional<std::vector<std::string>> changes =
      recent_.Since(version.generation, version.sequence - count);
  // recent_ can be shorter than that, or ahead of the log after a pull.
  if (!changes.has_value() || changes->size() != count) changes.emplace(1, logged.data);
  const uint64_t base = version.sequence - changes->size();
  return MapChangesFrame{options_.self, logged.index,        version.generation,
                         base,          *std::move(changes), state_.map()->digest()};
}

bool Ledger::Impl::AnswersItself(const Entry& entry) const {
  const NodeId& proposer = entry.proposal.node;
  return IsDelivered(view(), entry.change) && proposer != options_.self && IsVoter(proposer);
}

bool Ledger::Impl::IsVoter(const NodeId& node) const {
  const std::vector<Server>& voters = raft_.configuration().voters;
  return std::any_of(voters.begin(), voters.end(),
                     [&node](const Server& voter) { return voter.node == node; });
}

bool Ledger::Impl::IsDeliveredSince(const slots::MapVersion& version) const {
  if (version.log != view().map.version.log) return false;
  const std::optional<std::vector<std::string>> changes =
      recent_.Since(version.generation, version.sequence);
  if (!changes.has_value() || changes->empty()) return false;
  return std::all_of(changes->begin(), changes->end(), [this](const std::string& bytes) {
    const absl::StatusOr<Entry> entry = DecodeEntry(bytes);
    return entry.ok() && IsDelivered(view(), entry->change);
  });
}

}  // namespace slotmesh::ledger
