#include "admin/import/loop_checks.h"

#include <map>
#include <set>
#include <string>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "admin/view/info_fields.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

// The number of servers that are asked on the way from a replica to its topmost primary.
constexpr int kReplicaChainMax = 4;

// Where an id was found.
struct Identity {
  HostPort asked;           // The server of the side. The id may be that of a primary above it.
  bool is_replica = false;  // The server with the id is a replica.
};
// The ids of a side's servers, and of the primaries from which those replicate.
struct Identities {
  std::map<std::string, Identity> run_ids;
  std::map<std::string, Identity> replication_ids;
};

void AddIdentities(const HostPort& asked, const OpenConnection& open, int depth, Identities* ids) {
  HostPort server = asked;
  for (int i = 0; i < depth; ++i) {
    absl::StatusOr<RespClient> client = open(server);
    if (!client.ok()) return;
    const absl::StatusOr<node::ReplyValue> about = client->Ask({"INFO", "server"});
    const absl::StatusOr<node::ReplyValue> replication = client->Ask({"INFO", "replication"});
    if (!about.ok() || !replication.ok()) return;
    const InfoFields fields = ParseInfoFields(replication->text);
    const bool is_replica = InfoField(fields, "role") == "slave";
    const std::string run_id = InfoField(ParseInfoFields(about->text), "run_id");
    const std::string replication_id = InfoField(fields, "master_replid");
    if (!run_id.empty()) ids->run_ids.emplace(run_id, Identity{asked, is_replica});
    if (!replication_id.empty())
      ids->replication_ids.emplace(replication_id, Identity{asked, is_replica});
    const auto primary = ParseHostPort(
        absl::StrCat(InfoField(fields, "master_host"), ":", InfoField(fields, "master_port")));
    if (!is_replica || !primary.ok()) return;
    server = *primary;
  }
}

Identities IdentitiesOf(const CopySide& side, int depth) {
  Identities ids;
  for (const HostPort& server : side.Primaries()) AddIdentities(server, side.open(), depth, &ids);
  // The seed may be a replica, and so not among the primaries.
  AddIdentities(side.seed(), side.open(), depth, &ids);
  return ids;
}

absl::Status RefuseSameData(const HostPort& source, const HostPort& destination) {
  return absl::FailedPreconditionError(absl::StrCat(
      "the source ", ToText(source), " and the destination ", ToText(destination),
      " are the same server, or one replicates from the other. Name the other server as the "
      "argument, and a member of the slotmesh cluster with --node"));
}

absl::Status CheckRunIdsDiffer(const Identities& source, const Identities& destination) {
  for (const auto& [id, one] : source.run_ids) {
    const auto same = destination.run_ids.find(id);
    if (same != destination.run_ids.end()) return RefuseSameData(one.asked, same->second.asked);
  }
  return absl::OkStatus();
}

// A single port reports the ids of the node that was reached, so two ports of one cluster look
// unrelated. But CLIENT LIST of each shows the connections of all.
absl::Status CheckOtherCluster(const CopySide& source, const CopySide& destination,
                               absl::Time now) {
  if (source.kind() != CopySide::Kind::kWholeDatabases) return absl::OkStatus();
  const std::string name = absl::StrCat("slotmesh-export-", absl::ToUnixNanos(now));
  ASSIGN_OR_RETURN(RespClient marked, source.open()(source.seed()));
  RETURN_IF_ERROR(marked.Ask({"CLIENT", "SETNAME", name}).status());
  ASSIGN_OR_RETURN(RespClient client, destination.open()(destination.seed()));
  ASSIGN_OR_RETURN(const node::ReplyValue clients, client.Ask({"CLIENT", "LIST"}));
  if (!absl::StrContains(clients.text, name)) return absl::OkStatus();
  return absl::FailedPreconditionError(absl::StrCat("the destination ", ToText(destination.seed()),
                                                    " belongs to the same cluster as the source"));
}

// The two ports of a node have different keys, but one list of clients.
std::string CopyNamePrefix(const CopySide& side, const char* role) {
  return absl::StrCat("slotmesh-copy-", role,
                      side.kind() == CopySide::Kind::kCluster ? "-slots-" : "-databases-");
}

// The ids of the copies in which `side` has this role.
std::set<std::string> AnnouncedCopies(const CopySide& side, const char* role) {
  const std::string prefix = "name=" + CopyNamePrefix(side, role);
  std::set<std::string> ids;
  for (const HostPort& primary : side.Primaries()) {
    absl::StatusOr<RespClient> client = side.open()(primary);
    const auto clients = client.ok() ? client->Ask({"CLIENT", "LIST"}) : client.status();
    if (!clients.ok()) continue;
    for (absl::string_view field : absl::StrSplit(clients->text, ' ')) {
      if (absl::ConsumePrefix(&field, prefix)) ids.emplace(field);
    }
  }
  return ids;
}

}  // namespace

absl::Status CheckUnrelated(const CopySide& source, const CopySide& destination, absl::Time now) {
  RETURN_IF_ERROR(CheckOtherCluster(source, destination, now));
  const Identities of_source = IdentitiesOf(source, kReplicaChainMax);
  const Identities of_destination = IdentitiesOf(destination, kReplicaChainMax);
  // Two independent primaries share a replication id if one was started from the other's files.
  for (const auto& [id, one] : of_source.replication_ids) {
    const auto same = of_destination.replication_ids.find(id);
    if (same == of_destination.replication_ids.end()) continue;
    if (one.is_replica || same->second.is_replica)
      return RefuseSameData(one.asked, same->second.asked);
  }
  return CheckRunIdsDiffer(of_source, of_destination);
}

absl::Status CheckDistinct(const CopySide& source, const CopySide& destination, absl::Time now) {
  RETURN_IF_ERROR(CheckOtherCluster(source, destination, now));
  return CheckRunIdsDiffer(IdentitiesOf(source, /*depth=*/1),
                           IdentitiesOf(destination, /*depth=*/1));
}

void EchoGuard::Announce() {
  std::vector<RespClient> named;
  for (const auto& [side, role] : {std::pair(&source_, "from"), std::pair(&destination_, "to")}) {
    for (const HostPort& primary : side->Primaries()) {
      absl::StatusOr<RespClient> client = side->open()(primary);
      if (client.ok() &&
          client->Ask({"CLIENT", "SETNAME", CopyNamePrefix(*side, role) + id_}).ok()) {
        named.push_back(*std::move(client));
      }
    }
  }
  named_.swap(named);  // The old connections close last, so that the announcement has no gap.
}

absl::Status EchoGuard::Check() const {
  const std::set<std::string> readers = AnnouncedCopies(destination_, "from");
  if (readers.empty()) return absl::OkStatus();
  for (const std::string& id : AnnouncedCopies(source_, "to")) {
    if (!readers.contains(id)) continue;
    return absl::FailedPreconditionError(
        absl::StrCat("another slotmesh copies in the opposite direction, from ",
                     ToText(destination_.seed()), " to ", ToText(source_.seed()),
                     ". The two would echo each change for ever. End that one first"));
  }
  return absl::OkStatus();
}

}  // namespace slotmesh::admin
