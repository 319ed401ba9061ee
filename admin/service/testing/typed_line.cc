#include "admin/service/testing/typed_line.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "absl/strings/str_split.h"
#include "admin/rpc/admin.pb.h"

namespace slotmesh::admin {
namespace {

// Returns the RPC and its request.
std::pair<std::string, std::string> RequestFor(const TypedLine& line) {
  const auto with_consent = [&line](auto request) {
    SetConsent(line.accepted, &request);
    return request.SerializeAsString();
  };
  const std::string& command = line.words[1];
  if (command == "accept-empty") return {"AcceptEmpty", with_consent(wire::AcceptEmptyRequest())};
  if (line.Has("--roles")) return {"RebalanceRoles", with_consent(wire::RebalanceRolesRequest())};
  if (command == "rebalance") return {"Rebalance", with_consent(wire::RebalanceRequest())};
  if (command == "failover") {
    wire::FailoverRequest request;
    request.set_force(line.Has("--force"));
    return {"Failover", with_consent(request)};
  }
  if (command == "reshard") {
    wire::MoveSlotsRequest request;
    request.set_to(line.After("--to"));
    request.set_slots(line.After("--slot-range"));
    return {"MoveSlots", with_consent(request)};
  }
  const std::string& node = line.words.at(2);
  if (command == "add-node") {
    wire::AddNodeRequest request;
    request.mutable_node()->set_host(node.substr(0, node.rfind(':')));
    request.mutable_node()->set_port(PortIn(node));
    request.set_replica_of(line.After("--replica-of"));
    return {"AddNode", with_consent(request)};
  }
  if (command == "drain") {
    wire::DrainRequest request;
    request.set_node(node);
    return {"Drain", with_consent(request)};
  }
  wire::RemoveNodeRequest request;
  request.set_node(node);
  return {command == "remove-node" ? "RemoveNode" : command, with_consent(request)};
}

}  // namespace

TypedLine::TypedLine(const std::string& line) : words(absl::StrSplit(line, ' ')) {
  constexpr std::string_view kConsent = "--accept-data-loss=";
  for (const std::string& word : words) {
    if (word.starts_with(kConsent))
      accepted = Losses::Named(std::vector{word.substr(kConsent.size())});
  }
}

bool TypedLine::Has(const std::string& option) const {
  return std::ranges::contains(words, option);
}

std::string TypedLine::After(const std::string& option) const {
  return Has(option) ? *(std::ranges::find(words, option) + 1) : "";
}

int PortIn(const std::string& address) { return std::stoi(address.substr(address.rfind(':') + 1)); }

absl::Status RunTypedLine(const TypedLine& line, ServiceState& state,
                          std::function<bool()> has_gone) {
  const auto [rpc, request] = RequestFor(line);
  ASSIGN_OR_RETURN(const AdminMethod* const method, FindAdminMethod(rpc));
  const AdminCaller caller{.has_gone = std::move(has_gone),
                           .send = [](const std::string&) { return true; }};
  RunningCall call{.state = state, .method = *method, .caller = caller};
  return method->run(call, request);
}

}  // namespace slotmesh::admin
