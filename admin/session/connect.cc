#include "admin/session/connect.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "admin/resp/cause.h"
#include "admin/resp/fan_out.h"
#include "admin/session/advice.h"
#include "admin/session/choose.h"
#include "admin/view/info_fields.h"
#include "admin/view/member_name.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

// A silent member delays the next one of the list by this time instead of by --timeout.
constexpr double kFirstTrySeconds = 1;
constexpr size_t kNodesMax = 256;  // Each may need a thread.

struct Candidate {
  HostPort address;
  std::string id;  // Not empty: the node at `address` must have this id.
  absl::Status answer = absl::UnknownError("");
  bool timed_out = true;     // True until it has answered or refused.
  bool is_outsider = false;  // It answers, but is in no cluster, or not in that of the profile.
};

absl::Status WithConnectAdvice(const absl::Status& status) {
  if (!IsUnreachable(status)) return status;
  const Cause cause = CauseOf(status);
  if (cause == Cause::kCertificateExpired || cause == Cause::kOwnCertificateExpired) {
    return WithAdvice(status,
                      "Replace the certificate files of the node, or those of --tls-cert. A node "
                      "with an expired certificate loads new files within seconds.\n"
                      "For a cluster from slotmesh init, run slotmesh init NAME --renew, then "
                      "slotmesh machine up BUNDLE on each host.");
  }
  if (IsTlsFailure(cause)) {
    return WithAdvice(status,
                      "Check --tls-ca, --tls-cert and --tls-key, and that the port speaks TLS.");
  }
  if (absl::IsDeadlineExceeded(status)) {
    return WithAdvice(status,
                      "The node accepts connections, so it may be frozen, paused or stuck in a "
                      "command.\nIn a cluster, name another member with --node HOST:PORT. With "
                      "--tls, check that the port speaks TLS.");
  }
  return WithAdvice(status,
                    "Start the nodes with their data directories, or name a running member with "
                    "--node HOST:PORT or SLOTMESH_NODE.\n"
                    "For a trial cluster on this machine, run: slotmesh dev up");
}

// True if the node names another cluster than the profile. An older release names none, and
// some users may not ask.
bool IsInOtherCluster(RespClient& client, const ConnectOptions& options) {
  if (options.cluster_id.empty()) return false;
  const absl::StatusOr<node::ReplyValue> info = client.Ask({"CLUSTER", "INFO"});
  if (!info.ok() || info->is_error()) return false;
  const std::string id(InfoField(ParseInfoFields(info->text), "cluster_id"));
  return !id.empty() && id != options.cluster_id;
}

absl::Status CheckCandidate(Candidate& candidate, const ConnectOptions& options) {
  const HostPort& address = candidate.address;
  ASSIGN_OR_RETURN(const OpenConnection open, ClientPorts(options));
  ASSIGN_OR_RETURN(RespClient client, open(address));
  const LayoutRights rights = candidate.id.empty() ? options.rights : LayoutRights::kOperator;
  ASSIGN_OR_RETURN(const Layout layout, ReadLayout(address, client, rights));
  if (!layout.clustered && !IsSinglePort(client)) return StandaloneError(address);
  if (candidate.id.empty()) {
    const bool is_lone = layout.IsLone();
    candidate.is_outsider = is_lone || IsInOtherCluster(client, options);
    if (!candidate.is_outsider) return absl::OkStatus();
    return absl::FailedPreconditionError(
        ToText(address) +
        (is_lone ? " belongs to no cluster" : " belongs to another cluster than the profile"));
  }
  if (layout.self.id == candidate.id) return absl::OkStatus();
  return absl::FailedPreconditionError(absl::StrCat("member ", candidate.id, " was at ",
                                                    ToText(address), ", but node ", layout.self.id,
                                                    " answers there now (see: slotmesh check)"));
}

// Skips a candidate whose answer is known.
Candidate Probe(Candidate candidate, const ConnectOptions& options,
                const CliEnvironment& environment) {
  if (!candidate.timed_out) return candidate;
  const absl::Time start = environment.now();
  candidate.answer = CheckCandidate(candidate, options);
  candidate.timed_out =
      !candidate.answer.ok() && environment.now() - start >= options.timeout() / 2;
  return candidate;
}

absl::Status NoneAnswers(const std::vector<Candidate>& candidates) {
  std::vector<std::string> reasons;
  Cause cause = Cause::kOther;
  for (const Candidate& candidate : candidates) {
    // A refusal, such as a wrong password, says more than the silence of the others.
    if (!IsUnreachable(candidate.answer)) return candidate.answer;
    reasons.emplace_back(candidate.answer.message());
    if (cause == Cause::kOther || cause == Cause::kNeverConnected)
      cause = CauseOf(candidate.answer);
  }
  if (candidates.size() == 1) return WithConnectAdvice(candidates[0].answer);
  const std::string message = absl::StrCat("none of the ", candidates.size(),
                                           " members answers: ", absl::StrJoin(reasons, "; "));
  return WithConnectAdvice(WithCause(absl::UnavailableError(message), cause));
}

// Before a cluster is formed, all nodes are outsiders, and the first one has to do.
absl::StatusOr<HostPort> WithoutMember(std::vector<Candidate> candidates,
                                       const ConnectOptions& options) {
  const auto outsider = std::ranges::find_if(candidates, &Candidate::is_outsider);
  if (outsider == candidates.end()) return NoneAnswers(candidates);
  // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): erase_if moves the original.
  const Candidate first = *outsider;
  std::erase_if(candidates,
                [](const Candidate& one) { return one.is_outsider || IsUnreachable(one.answer); });
  // A node that refuses the login may be the member.
  if (!candidates.empty()) return candidates[0].answer;
  if (options.cluster_id.empty()) return first.address;
  return WithAdvice(
      absl::FailedPreconditionError(
          absl::StrCat("no member of the profile's cluster answers, and ", first.answer.message())),
      absl::StrCat("Start the members, or name a node with --node. If the cluster is gone for "
                   "good, form it again with slotmesh create, or delete ",
                   options.cluster_id_file, "."));
}

// Tries the first candidate briefly, then all briefly, then all with the full timeout.
absl::StatusOr<HostPort> FirstAnswering(std::vector<Candidate> candidates,
                                        const ConnectOptions& options,
                                        const CliEnvironment& environment) {
  if (candidates.size() == 1 && candidates[0].id.empty() && options.cluster_id.empty())
    return candidates[0].address;
  ConnectOptions brief = options;
  brief.timeout_seconds = std::min(options.timeout_seconds, kFirstTrySeconds);
  candidates[0] = Probe(candidates[0], brief, environment);
  if (candidates[0].answer.ok()) return candidates[0].address;
  for (const ConnectOptions& round : {brief, options}) {
    candidates =
        FanOut(candidates, [&](const Candidate& one) { return Probe(one, round, environment); });
    const auto found = std::find_if(candidates.begin(), candidates.end(),
                                    [](const Candidate& each) { return each.answer.ok(); });
    if (found == candidates.end()) continue;
    if (found != candidates.begin()) {
      environment.err(absl::StrCat("slotmesh: ", candidates[0].answer.message(), "; asking ",
                                   ToText(found->address), "\n"));
    }
    return found->address;
  }
  return WithoutMember(std::move(candidates), options);
}

std::vector<Candidate> AddressesIn(const std::string& list) {
  std::vector<Candidate> candidates;
  for (const std::string& name : SplitNodes(list)) {
    if (const auto address = ParseHostPort(name); address.ok()) candidates.push_back({*address});
  }
  return candidates;
}

absl::StatusOr<Candidate> LookUp(const wire::ClusterStatus& status, const std::string& name,
                                 const ConnectOptions& options, const CliEnvironment& environment) {
  ASSIGN_OR_RETURN(const auto found, FindMember(status, name, environment.resolve));
  const wire::Node& node = *found;
  ASSIGN_OR_RETURN(const HostPort address, ClientAddressOf(node, name, options));
  return Candidate{.address = address, .id = node.id()};
}

// Returns the status in which the `name` from --node is looked up. The member that supplies it is
// an address of --node, else one of SLOTMESH_NODE or the profile, else the default.
absl::StatusOr<wire::ClusterStatus> StatusForLookUp(const std::string& name,
                                                    const ConnectOptions& options,
                                                    const CliEnvironment& environment) {
  if (!SplitAddress(name)) return ParseHostPort(name).status();
  std::vector<Candidate> seeds = AddressesIn(options.node);
  if (seeds.empty()) seeds = AddressesIn(options.stored_node);
  if (seeds.empty()) seeds = AddressesIn(kDefaultNode);
  const auto seed = FirstAnswering(std::move(seeds), options, environment);
  const absl::StatusOr<Session> session =
      seed.ok() ? ConnectTo(*seed, options, environment) : seed.status();
  auto status = session.ok() ? session->client->Status() : session.status();
  if (!IsUnreachable(status.status())) return status;
  const std::string message = absl::StrCat(
      name, " is not HOST:PORT, and it cannot be looked up: ", status.status().message());
  return WithAdvice(CausedBy(status.status(), absl::InvalidArgumentError(message)),
                    "Give HOST:PORT, or set SLOTMESH_NODE to the address of a running member.");
}

}  // namespace

std::vector<std::string> SplitNodes(const std::string& list) {
  return absl::StrSplit(list, absl::ByAnyChar(", \t\n"), absl::SkipEmpty());
}

absl::StatusOr<HostPort> ChooseNode(const ConnectOptions& options,
                                    const CliEnvironment& environment) {
  const std::vector<std::string> names = SplitNodes(options.node);
  if (names.empty() || names.size() > kNodesMax) {
    return absl::InvalidArgumentError(
        absl::StrCat("--node takes 1 to ", kNodesMax, " members, separated by commas"));
  }
  std::optional<wire::ClusterStatus> status;
  std::vector<Candidate> candidates;
  for (const std::string& name : names) {
    if (const auto address = ParseHostPort(name); address.ok()) {
      candidates.push_back({*address});
      continue;
    }
    if (!status) {
      ASSIGN_OR_RETURN(auto fetched, StatusForLookUp(name, options, environment));
      status = std::move(fetched);
    }
    ASSIGN_OR_RETURN(auto candidate, LookUp(*status, name, options, environment));
    candidates.push_back(std::move(candidate));
  }
  return FirstAnswering(std::move(candidates), options, environment);
}

absl::StatusOr<Session> Connect(const ConnectOptions& options, const CliEnvironment& environment) {
  auto node = ChooseNode(options, environment);
  if (!options.bus.empty() && (IsUnreachable(node.status()) || !ReplyIn(node.status()).empty())) {
    // With --bus, the client port only supplies the secret, and the bus may need none.
    const std::vector<Candidate> listed = AddressesIn(options.node);
    if (!listed.empty()) node = listed[0].address;
  }
  if (!node.ok()) return node.status();
  auto session = ConnectTo(*node, options, environment);
  if (!session.ok()) return WithConnectAdvice(session.status());
  return session;
}

absl::StatusOr<HostPort> ClientAddressOf(const wire::Node& node, const std::string& name,
                                         const ConnectOptions& options) {
  const uint32_t port = options.tls ? node.tls_port() : node.port();
  if (port != 0) return HostPort{node.host(), static_cast<uint16_t>(port)};
  return absl::FailedPreconditionError(
      absl::StrCat("member ", name, " has no known ", options.tls ? "TLS" : "plain-text",
                   " client port: name it as HOST:PORT, with --tls if that port speaks TLS"));
}

absl::StatusOr<HostPort> AddressOfNamed(const std::string& name, const ConnectOptions& options,
                                        const CliEnvironment& environment) {
  const std::optional<HostPort> parts = SplitAddress(name);
  if (!parts || (parts->port != 0 && (!parts->host.empty() || !options.node_given))) {
    return ParseHostPort(name);
  }
  const auto session = Connect(options, environment);
  // A standalone node or a single port shows no members, so a port alone means this machine again.
  const bool alone =
      StandaloneNodeIn(session.status()) || CauseOf(session.status()) == Cause::kSinglePort;
  if (parts->port != 0 && alone) return ParseHostPort(name);
  if (!session.ok()) return session.status();
  ASSIGN_OR_RETURN(const auto status, session->client->Status());
  auto candidate = LookUp(status, name, options, environment);
  if (!candidate.ok()) return candidate.status();
  candidate = Probe(*candidate, options, environment);
  // A node that is busy or full cannot confirm its id, but its bus may still answer.
  if (!candidate->answer.ok() && !absl::IsResourceExhausted(candidate->answer))
    return candidate->answer;
  return candidate->address;
}

absl::StatusOr<Session> ConnectToNamed(const std::string& name, const ConnectOptions& options,
                                       const CliEnvironment& environment) {
  if (name.empty()) {
    if (SplitNodes(options.node).size() <= 1 || !options.bus.empty()) {
      return Connect(options, environment);
    }
    return absl::InvalidArgumentError(
        absl::StrCat("this command acts on one member, but --node or SLOTMESH_NODE lists several (",
                     options.node, "): name the member after the command"));
  }
  ASSIGN_OR_RETURN(const auto address, AddressOfNamed(name, options, environment));
  ConnectOptions direct = options;
  direct.bus.clear();  // --bus belongs to the member of --node.
  return ConnectTo(address, direct, environment);
}

}  // namespace slotmesh::admin
