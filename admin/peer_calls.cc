#include "admin/peer_calls.h"

#include "admin/admin.pb.h"
#include "admin/cli/client.h"
#include "slots/strings.h"

namespace slotmesh::admin {
namespace {

template <typename Reply>
absl::StatusOr<Reply> Ask(bus::Authenticator& auth, const slots::NodeInfo& member,
                          const AdminClient::Message& request) {
  const bool ipv6 = member.ip.find(':') != std::string::npos;
  const std::string host = ipv6 ? StrCat("[", member.ip, "]") : member.ip;
  const auto client = MakeAdminClient(StrCat(host, ":", member.bus_port), &auth, kPeerCallTimeout);
  if (!client.ok()) return client.status();
  return (*client)->Call<Reply>(request);
}

}  // namespace

absl::StatusOr<Holdings> AskHoldings(bus::Authenticator& auth, const slots::NodeInfo& member) {
  const auto reply = Ask<wire::HoldingsReply>(auth, member, wire::HoldingsRequest());
  if (!reply.ok()) return reply.status();
  const auto unowned = slots::SlotSet::Parse(reply->unowned_slots());
  if (!unowned.has_value()) return absl::DataLossError("its answer names invalid slots");
  return Holdings{reply->keys(), reply->lost_on_restart(), *unowned};
}

absl::StatusOr<MoveTotals> AskMoveTotals(bus::Authenticator& auth, const slots::NodeInfo& member,
                                         const std::string& id) {
  wire::MoveTotalsRequest request;
  request.set_id(id);
  const auto reply = Ask<wire::MoveTotalsReply>(auth, member, request);
  if (!reply.ok()) return reply.status();
  return MoveTotals{reply->keys(), reply->bytes()};
}

}  // namespace slotmesh::admin
