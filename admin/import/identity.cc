#include "admin/import/identity.h"

#include <map>
#include <string>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"

namespace slotmesh::admin {
namespace {

// A chain of replicas is followed so far up.
constexpr int kChainMax = 4;

// "name:value" of INFO.
std::string FieldOf(const std::string& info, absl::string_view name) {
  for (const absl::string_view line : absl::StrSplit(info, "\r\n")) {
    const std::pair<absl::string_view, absl::string_view> field =
        absl::StrSplit(line, absl::MaxSplits(':', 1));
    if (field.first == name) return std::string(field.second);
  }
  return "";
}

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

void Add(const HostPort& asked, const OpenConnection& open, Identities* ids) {
  HostPort server = asked;
  for (int i = 0; i < kChainMax; ++i) {
    absl::StatusOr<RespClient> client = open(server);
    if (!client.ok()) return;
    const absl::StatusOr<node::ReplyValue> about = client->Ask({"INFO", "server"});
    const absl::StatusOr<node::ReplyValue> replication = client->Ask({"INFO", "replication"});
    if (!about.ok() || !replication.ok()) return;
    const bool copies = FieldOf(replication->text, "role") == "slave";
    const std::string process = FieldOf(about->text, "run_id");
    const std::string history = FieldOf(replication->text, "master_replid");
    if (!process.empty()) ids->processes.emplace(process, Identity{asked, copies});
    if (!history.empty()) ids->histories.emplace(history, Identity{asked, copies});
    const auto primary = ParseHostPort(absl::StrCat(FieldOf(replication->text, "master_host"), ":",
                                                    FieldOf(replication->text, "master_port")));
    if (!copies || !primary.ok()) return;
    server = *primary;
  }
}

absl::Status Refuse(const HostPort& source, const HostPort& target) {
  return absl::FailedPreconditionError(absl::StrCat(
      "the source ", ToText(source), " and the target ", ToText(target),
      " are the same server, or one replicates from the other: there is nothing to copy. Name the "
      "other server as the argument, and a member of the slotmesh cluster with --node"));
}

}  // namespace

absl::Status CheckApart(absl::Span<const HostPort> source, const OpenConnection& open_source,
                        absl::Span<const HostPort> target, const OpenConnection& open_target) {
  Identities of_source;
  for (const HostPort& server : source) Add(server, open_source, &of_source);
  Identities of_target;
  for (const HostPort& server : target) Add(server, open_target, &of_target);
  for (const auto& [id, one] : of_source.processes) {
    const auto same = of_target.processes.find(id);
    if (same != of_target.processes.end()) return Refuse(one.asked, same->second.asked);
  }
  // Two primaries share a history where one was started from the other's files.
  for (const auto& [id, one] : of_source.histories) {
    const auto same = of_target.histories.find(id);
    if (same == of_target.histories.end()) continue;
    if (one.copies || same->second.copies) return Refuse(one.asked, same->second.asked);
  }
  return absl::OkStatus();
}

absl::Status CheckOtherCluster(RespClient& source, const HostPort& target,
                               const OpenConnection& open_target, absl::Time now) {
  const std::string name = absl::StrCat("slotmesh-export-", absl::ToUnixNanos(now));
  const absl::StatusOr<node::ReplyValue> named = source.Ask({"CLIENT", "SETNAME", name});
  if (!named.ok()) return named.status();
  absl::StatusOr<RespClient> client = open_target(target);
  if (!client.ok()) return client.status();
  const absl::StatusOr<node::ReplyValue> clients = client->Ask({"CLIENT", "LIST"});
  if (!clients.ok() || !absl::StrContains(clients->text, name)) return clients.status();
  return absl::FailedPreconditionError(absl::StrCat(
      "the target ", ToText(target), " belongs to the same cluster: there is nothing to copy"));
}

}  // namespace slotmesh::admin
