#include "admin/rpc/peer_calls.h"

#include <memory>
#include <optional>

#include "admin/rpc/admin.pb.h"
#include "admin/rpc/client.h"
#include "admin/rpc/wire_enums.h"
#include "node/threads/in_parallel.h"
#include "slots/base/host_port.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

// A survey waits for its slowest node, whose machine may be gone.
constexpr absl::Duration kSurveyTimeout = absl::Seconds(2);
constexpr size_t kAskedAtOnce = 32;  // Each needs a thread and a connection.

absl::StatusOr<std::unique_ptr<AdminClient>> Dial(bus::Authenticator& auth, const std::string& ip,
                                                  uint16_t bus_port, absl::Duration timeout) {
  return MakeAdminClient(JoinHostPort(ip, bus_port), &auth, timeout);
}

// Stores the boot id of the answering process in *boot, unless `boot` is null.
template <typename Reply>
absl::StatusOr<Reply> Ask(bus::Authenticator& auth, const slots::NodeInfo& member,
                          const AdminClient::Message& request, slots::BootId* boot = nullptr,
                          absl::Duration timeout = kPeerCallTimeout) {
  ASSIGN_OR_RETURN(const auto client, Dial(auth, member.ip, member.bus_port, timeout));
  ASSIGN_OR_RETURN(Reply reply, client->Call<Reply>(request));
  const bus::Sender answerer = client->answerer();
  if (answerer.node != member.id)
    return absl::UnavailableError("another node has taken the address of " + member.id.ToHex());
  if (boot != nullptr) *boot = answerer.boot;
  return reply;
}

OwnCopy CopyIn(const wire::HoldingsReply::Copy& copy) {
  const bool is_known = copy.state() <= static_cast<uint32_t>(CopyState::kCurrent);
  return {.shard = slots::ShardId::FromHex(copy.shard()).value_or(slots::ShardId()),
          .state = is_known ? static_cast<CopyState>(copy.state()) : CopyState::kOutdated,
          .offset = copy.offset(),
          .has_all_writes = copy.has_all_writes()};
}

}  // namespace

absl::StatusOr<Holdings> AskHoldings(bus::Authenticator& auth, const slots::NodeInfo& member) {
  slots::BootId boot = 0;
  ASSIGN_OR_RETURN(const auto reply,
                   Ask<wire::HoldingsReply>(auth, member, wire::HoldingsRequest(), &boot));
  const auto unowned = slots::SlotSet::Parse(reply.unowned_slots());
  const auto stranded = slots::SlotSet::Parse(reply.stranded_slots());
  if (!unowned.has_value() || !stranded.has_value())
    return absl::DataLossError("its answer names invalid slots");
  return Holdings{.keys = reply.keys(),
                  .lost_on_restart = reply.lost_on_restart(),
                  .unowned_slots = *unowned,
                  .backup_pending = reply.backup_pending(),
                  .stranded_slots = *stranded,
                  .boot = boot,
                  .copy = reply.has_copy() ? std::optional(CopyIn(reply.copy())) : std::nullopt};
}

absl::Status AskToDiscardFormerCopy(bus::Authenticator& auth, const slots::NodeInfo& member) {
  wire::DiscardFormerCopyRequest request;
  request.set_node(member.id.ToHex());
  return Ask<wire::DiscardFormerCopyReply>(auth, member, request).status();
}

std::vector<RunningChange> AskRunningChanges(bus::Authenticator& auth, const ClusterView& view) {
  std::vector<slots::NodeInfo> asked = view.map->data().nodes;
  std::erase_if(asked, [&](const slots::NodeInfo& member) {
    return member.id == view.myself || view.StateOf(member.id).health == NodeHealth::kFailed;
  });
  std::vector<RunningChange> changes(asked.size());
  const auto ask = [&](size_t i) {
    const auto reply = Ask<wire::RunningChangeReply>(auth, asked[i], wire::RunningChangeRequest(),
                                                     /*boot=*/nullptr, kSurveyTimeout);
    if (reply.ok()) changes[i] = {asked[i].id, reply->description(), reply->has_begun()};
  };
  node::InParallel(asked.size(), ask, kAskedAtOnce);
  std::erase_if(changes, [](const RunningChange& change) { return change.description.empty(); });
  return changes;
}

absl::StatusOr<DataSizes> AskSizes(bus::Authenticator& auth, const slots::NodeInfo& member) {
  ASSIGN_OR_RETURN(const auto reply, Ask<wire::SizesReply>(auth, member, wire::SizesRequest()));
  DataSizes sizes{.hash_slot_bytes = reply.hash_slot_bytes(),
                  .hash_slot_keys = reply.hash_slot_keys(),
                  .hash_slot_expiring_keys = reply.hash_slot_expiring_keys(),
                  .counted_bytes = reply.counted_bytes(),
                  .backlog_room_bytes = reply.backlog_room_bytes(),
                  .limit = {reply.limit().maxmemory(), reply.limit().policy()},
                  .own_limit = {reply.own_limit().maxmemory(), reply.own_limit().policy()},
                  .evicted_keys = reply.evicted_keys()};
  for (const wire::DatabaseSize& database : reply.databases()) {
    if (!slots::IsWholeSlot(static_cast<int>(database.slot()))) {
      return absl::DataLossError("its answer names invalid slots");
    }
    sizes.databases.push_back({static_cast<slots::Slot>(database.slot()), database.keys(),
                               database.bytes(), database.expiring_keys()});
  }
  return sizes;
}

absl::StatusOr<MoveTotals> AskMoveTotals(bus::Authenticator& auth, const slots::NodeInfo& member,
                                         const std::string& id) {
  wire::MoveTotalsRequest request;
  request.set_id(id);
  ASSIGN_OR_RETURN(const auto reply, Ask<wire::MoveTotalsReply>(auth, member, request));
  return MoveTotals{reply.keys(), reply.bytes()};
}

absl::StatusOr<Standing> AskStanding(bus::Authenticator& auth, const std::string& ip,
                                     uint16_t bus_port) {
  ASSIGN_OR_RETURN(const auto client, Dial(auth, ip, bus_port, kSurveyTimeout));
  ASSIGN_OR_RETURN(const auto reply, client->Call<wire::StandingReply>(wire::StandingRequest()));
  const std::optional<slots::LogId> log = slots::LogId::FromHex(reply.log());
  if (!log.has_value() || reply.history() > static_cast<uint32_t>(History::kFormed)) {
    return absl::DataLossError("its answer is malformed");
  }
  const int64_t heard_ms = reply.primaries_heard_within_ms();
  return Standing{.hostname = reply.hostname(),
                  .history = static_cast<History>(reply.history()),
                  .log = *log,
                  .decides = reply.decides(),
                  .arbiter = reply.arbiter(),
                  .primaries_heard_within = heard_ms == INT64_MAX ? absl::InfiniteDuration()
                                                                  : absl::Milliseconds(heard_ms)};
}

absl::StatusOr<bool> AskHasOnlySharedPassword(bus::Authenticator& auth, const std::string& ip,
                                              uint16_t bus_port) {
  ASSIGN_OR_RETURN(const auto client, Dial(auth, ip, bus_port, kSurveyTimeout));
  ASSIGN_OR_RETURN(const auto reply, client->Call<wire::ConfigReply>(wire::ConfigRequest()));
  return reply.has_only_shared_password();
}

absl::Status AskToDetach(bus::Authenticator& auth, const slots::NodeInfo& replica) {
  wire::DetachRequest request;
  request.set_node(replica.id.ToHex());
  return Ask<wire::DetachReply>(auth, replica, request).status();
}

absl::StatusOr<Outsider> AskOutsider(bus::Authenticator& auth, const std::string& host,
                                     uint16_t bus_port) {
  ASSIGN_OR_RETURN(const auto client, Dial(auth, host, bus_port, kPeerCallTimeout));
  ASSIGN_OR_RETURN(const wire::ClusterStatus status, client->Status());
  Outsider outsider;
  const wire::Node* self = &status.unlisted_self();
  for (const wire::Node& node : status.nodes()) {
    outsider.slots |= slots::SlotSet::Parse(node.slots()).value_or(slots::SlotSet());
    if (node.myself()) self = &node;
  }
  outsider.info = {.id = slots::NodeId::FromHex(self->id()).value_or(slots::NodeId()),
                   .zone = self->zone(),
                   .arbiter = RoleOf(*self) == NodeRole::kArbiter,
                   .labels = {.no_failover = self->no_failover()}};
  outsider.machine = self->machine();
  outsider.keys = self->keys();
  return outsider;
}

absl::Status AskToTakeOver(bus::Authenticator& auth, const slots::NodeInfo& replica,
                           const std::string& cause) {
  wire::TakeOverRequest request;
  request.set_node(replica.id.ToHex());
  request.set_cause(cause);
  return Ask<wire::TakeOverReply>(auth, replica, request).status();
}

}  // namespace slotmesh::admin
