// What only a member itself can say (keys, memory, clients, version): asked of each.
//
// The node that answers a command knows the map and everybody's health, but counts its own keys
// alone. Connections are kept, for watching. Thread-compatible.
#ifndef SLOTMESH_ADMIN_CLI_MEMBERS_H_
#define SLOTMESH_ADMIN_CLI_MEMBERS_H_

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/cli/change/stop_claim.h"
#include "admin/rpc/client.h"
#include "admin/rpc/wire_enums.h"
#include "node/threads/in_parallel.h"

namespace slotmesh::admin {

class Members {
 public:
  // `auth` outlives this.
  explicit Members(bus::Authenticator& auth, absl::Duration timeout = kTimeout)
      : auth_(auth), timeout_(timeout) {}

  // Fills in the rows of all online members that answer. The others keep the numbers that `status`
  // has. All are asked at the same time, so silent members cost one timeout together.
  void Complete(wire::ClusterStatus* status);

  template <typename Reply>
  struct Answer {
    const wire::Node* node = nullptr;  // Points into the `status` that AskAll() received.
    absl::StatusOr<Reply> reply = absl::UnknownError("");
  };
  using MemberModules = Answer<wire::ModulesReply>;

  // Sends `request` to all members at the same time. Returns their answers in the order of
  // `status`, with an error for a member that does not answer. With `online_only`, skips the
  // members that `status` does not show as online.
  template <typename Reply>
  std::vector<Answer<Reply>> AskAll(const wire::ClusterStatus& status,
                                    const AdminClient::Message& request, bool online_only = true) {
    std::vector<Answer<Reply>> members;
    for (const wire::Node& node : status.nodes()) {
      const bool asked = !online_only || IsOnline(node);
      if (asked && node.bus_port() != 0) members.push_back({.node = &node});
    }
    std::vector<AdminClient*> clients;
    clients.reserve(members.size());
    for (const Answer<Reply>& member : members) clients.push_back(ClientOf(*member.node));
    node::InParallel(members.size(), [&](size_t i) {
      if (clients[i] != nullptr) members[i].reply = clients[i]->Call<Reply>(request);
    });
    return members;
  }

  // Runs `call` with a client of the member. UNAVAILABLE if no client can be made for its address.
  absl::Status With(const wire::Node& node, absl::FunctionRef<absl::Status(AdminClient&)> call);

  // For ClaimStop(). It borrows this object.
  StopClaimEnvironment ForStopClaims();

  // Null if the address makes no client. The client lives as long as this object.
  AdminClient* ClientOf(const wire::Node& node);
  // Fills in `node` from `answer`, if that is the status of this very member.
  static void TakeNumbers(const wire::ClusterStatus& answer, wire::Node* node);

 private:
  static constexpr absl::Duration kTimeout = absl::Seconds(1);

  bus::Authenticator& auth_;
  const absl::Duration timeout_;                                 // Of one answer.
  std::map<std::string, std::unique_ptr<AdminClient>> clients_;  // By bus address.
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_MEMBERS_H_
