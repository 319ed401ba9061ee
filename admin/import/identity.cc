#include "admin/import/identity.h"

#include <map>
#include <string>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "admin/view/info_fields.h"

namespace slotmesh::admin {
namespace {

// A chain of replicas is followed so far up.
constexpr int kChainMax = 4;

struct Identity {
  HostPort asked;
  bool copies = false;  // That server is a replica, so that a history it shares is another's.
};
// Who servers are and whose data they copy: ids of their processes, of their histories, and of
// those that their primaries have.
struct Identities {
  std::map<std::string, Identity> processes;
  std::map<std::string, Identity> histories;
};

void Add(const HostPort& asked, const OpenConnection& open, int chain, Identities* ids) {
  HostPort server = asked;
  for (int i = 0; i < chain; ++i) {
    absl::StatusOr<RespClient> client = open(server);
    if (!client.ok()) return;
    const absl::StatusOr<node::ReplyValue> about = client->Ask({"INFO", "server"});
    const absl::StatusOr<node::ReplyValue> replication = client->Ask({"INFO", "replication"});
    if (!about.ok() || !replication.ok()) return;
    const InfoFields fields = ParseInfoFields(replication->text);
    const bool copies = InfoField(fields, "role") == "slave";
    const std::string process = InfoField(ParseInfoFields(about->text), "run_id");
    const std::string history = InfoField(fields, "master_replid");
    if (!process.empty()) ids->processes.emplace(process, Identity{asked, copies});
    if (!history.empty()) ids->histories.emplace(history, Identity{asked, copies});
    const auto primary = ParseHostPort(
        absl::StrCat(InfoField(fields, "master_host"), ":", InfoField(fields, "master_port")));
    if (!copies || !primary.ok()) return;
    server = *primary;
  }
}

Identities IdentitiesOf(const CopySide& side, int chain) {
  Identities ids;
  for (const HostPort& server : side.Primaries()) Add(server, side.open(), chain, &ids);
  Add(side.seed(), side.open(), chain, &ids);
  return ids;
}

absl::Status Refuse(const HostPort& source, const HostPort& destination) {
  return absl::FailedPreconditionError(absl::StrCat(
      "the source ", ToText(source), " and the destination ", ToText(destination),
      " are the same server, or one replicates from the other. Name the other server as the "
      "argument, and a member of the slotmesh cluster with --node"));
}

absl::Status CheckOtherProcesses(const Identities& source, const Identities& destination) {
  for (const auto& [id, one] : source.processes) {
    const auto same = destination.processes.find(id);
    if (same != destination.processes.end()) return Refuse(one.asked, same->second.asked);
  }
  return absl::OkStatus();
}

// CLIENT LIST of a single port covers all single ports of its cluster.
absl::Status CheckOtherCluster(const CopySide& source, const CopySide& destination,
                               absl::Time now) {
  if (source.kind() != CopySide::Kind::kWholeDatabases) return absl::OkStatus();
  const std::string name = absl::StrCat("slotmesh-export-", absl::ToUnixNanos(now));
  absl::StatusOr<RespClient> marked = source.open()(source.seed());
  const auto named = marked.ok() ? marked->Ask({"CLIENT", "SETNAME", name}) : marked.status();
  if (!named.ok()) return named.status();
  absl::StatusOr<RespClient> client = destination.open()(destination.seed());
  const auto clients = client.ok() ? client->Ask({"CLIENT", "LIST"}) : client.status();
  if (!clients.ok() || !absl::StrContains(clients->text, name)) return clients.status();
  return absl::FailedPreconditionError(absl::StrCat("the destination ", ToText(destination.seed()),
                                                    " belongs to the same cluster as the source"));
}

}  // namespace

absl::Status CheckApart(const CopySide& source, const CopySide& destination, absl::Time now) {
  if (absl::Status other = CheckOtherCluster(source, destination, now); !other.ok()) return other;
  const Identities of_source = IdentitiesOf(source, kChainMax);
  const Identities of_destination = IdentitiesOf(destination, kChainMax);
  // Two primaries share a history where one was started from the other's files.
  for (const auto& [id, one] : of_source.histories) {
    const auto same = of_destination.histories.find(id);
    if (same == of_destination.histories.end()) continue;
    if (one.copies || same->second.copies) return Refuse(one.asked, same->second.asked);
  }
  return CheckOtherProcesses(of_source, of_destination);
}

absl::Status CheckDistinct(const CopySide& source, const CopySide& destination, absl::Time now) {
  if (absl::Status other = CheckOtherCluster(source, destination, now); !other.ok()) return other;
  return CheckOtherProcesses(IdentitiesOf(source, 1), IdentitiesOf(destination, 1));
}

}  // namespace slotmesh::admin
