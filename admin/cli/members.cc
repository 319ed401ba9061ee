#include "admin/cli/members.h"

#include <utility>
#include <vector>

#include "admin/resp/locate.h"
#include "admin/rpc/wire_enums.h"
#include "admin/session/choose.h"
#include "node/threads/in_parallel.h"

namespace slotmesh::admin {

void Members::TakeNumbers(const wire::ClusterStatus& answer, wire::Node* node) {
  for (const wire::Node& own : answer.nodes()) {
    if (!own.myself() || own.id() != node->id()) continue;
    node->set_measured(true);
    node->set_version(own.version());
    node->set_keys(own.keys());
    node->set_memory_bytes(own.memory_bytes());
    node->set_clients(own.clients());
    node->set_commands_per_second(own.commands_per_second());
  }
}

AdminClient* Members::ClientOf(const wire::Node& node) {
  const std::string address = ToText({node.host(), static_cast<uint16_t>(node.bus_port())});
  std::unique_ptr<AdminClient>& client = clients_[address];
  if (client == nullptr) {
    auto made = MakeAdminClient(address, &auth_, timeout_);
    if (!made.ok()) return nullptr;
    client = *std::move(made);
  }
  return client.get();
}

absl::Status Members::With(const wire::Node& node,
                           absl::FunctionRef<absl::Status(AdminClient&)> call) {
  AdminClient* const client = ClientOf(node);
  if (client != nullptr) return call(*client);
  return absl::UnavailableError(AddressText(node) + " cannot be reached");
}

StopClaimEnvironment Members::ForStopClaims() {
  const auto ask = [this](const wire::ClusterStatus& status) {
    std::vector<wire::ClusterStatus> answers;
    for (auto& answer : AskAll<wire::ClusterStatus>(status, wire::StatusRequest())) {
      if (answer.reply.ok()) answers.push_back(*std::move(answer.reply));
    }
    return answers;
  };
  const auto announce = [this](const wire::Node& node, const wire::AnnounceStopRequest& request) {
    // A member that does not answer this counts as away for the other tools too.
    With(node, [&](AdminClient& client) {
      return client.Call<wire::AnnounceStopReply>(request).status();
    }).IgnoreError();
  };
  return {.ask = ask, .announce = announce};
}

void Members::Complete(wire::ClusterStatus* status) {
  std::vector<std::pair<wire::Node*, AdminClient*>> asked;
  for (wire::Node& node : *status->mutable_nodes()) {
    if (node.myself() || !IsOnline(node) || node.bus_port() == 0) continue;
    if (AdminClient* const client = ClientOf(node)) asked.emplace_back(&node, client);
  }
  node::InParallel(asked.size(), [&asked](size_t i) {
    const auto answer = asked[i].second->Status();
    if (answer.ok()) TakeNumbers(*answer, asked[i].first);
  });
}

}  // namespace slotmesh::admin
