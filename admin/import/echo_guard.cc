#include "admin/import/echo_guard.h"

#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"

namespace slotmesh::admin {
namespace {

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
  named_.swap(named);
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
