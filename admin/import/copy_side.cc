#include "admin/import/copy_side.h"

#include <algorithm>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "admin/import/source.h"
#include "admin/resp/layout.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {

std::string CopySide::Part::name() const {
  return only.has_value() ? absl::StrCat("database ", *only) : ToText(server);
}

absl::StatusOr<CopySide> CopySide::Open(const HostPort& seed, const OpenConnection& open,
                                        bool by_database) {
  absl::StatusOr<RespClient> client = open(seed);
  if (!client.ok()) return client.status();
  ASSIGN_OR_RETURN(const Layout layout, ReadLayout(seed, *client, LayoutRights::kApplication));
  Kind kind = Kind::kCluster;
  if (!layout.clustered) {
    const absl::StatusOr<node::ReplyValue> info = client->Ask({"INFO", "server"});
    if (!info.ok()) return About(seed, info.status());
    const bool single = absl::StrContains(info->text, "slotmesh_version:") && IsSinglePort(*client);
    kind = by_database || single ? Kind::kWholeDatabases : Kind::kServer;
  }
  CopySide side(kind, seed, open);
  if (absl::Status found = side.Refresh(/*probes=*/false); !found.ok()) return found;
  return side;
}

absl::Status CopySide::Refresh(bool probes) {
  if (kind_ == Kind::kWholeDatabases) return FindWholeDatabases(probes);
  if (kind_ == Kind::kServer) {
    parts_ = {{.server = seed_, .slots = slots::SlotSet::All()}};
    return absl::OkStatus();
  }
  if (absl::Status refreshed = map_.Refresh(); !refreshed.ok()) return refreshed;
  parts_.clear();
  for (const auto& [name, shard] : map_.shards()) {
    parts_.push_back({.server = shard.server, .slots = shard.slots, .arriving = shard.arriving});
  }
  return absl::OkStatus();
}

absl::Status CopySide::FindWholeDatabases(bool probes) {
  absl::StatusOr<RespClient> client = open_(seed_);
  if (!client.ok()) return client.status();
  const absl::StatusOr<std::vector<int>> databases =
      probes ? ProbeDatabases(*client) : ListDatabases(*client);
  if (!databases.ok()) return About(seed_, databases.status());
  for (const int database : *databases) {
    if (std::ranges::any_of(parts_, [&](const Part& part) { return part.only == database; }))
      continue;
    parts_.push_back({.server = seed_, .only = database, .slots = slots::SlotSet::All()});
  }
  return absl::OkStatus();
}

std::vector<HostPort> CopySide::Primaries() const {
  if (kind_ != Kind::kCluster) return {seed_};
  std::vector<HostPort> primaries;
  for (const Part& part : parts_) {
    if (part.slots.empty()) continue;
    primaries.insert(part.name() == ToText(seed_) ? primaries.begin() : primaries.end(),
                     part.server);
  }
  return primaries;
}

absl::StatusOr<std::set<int>> CopySide::Databases() const {
  std::set<int> databases;
  for (const Part& part : parts_) {
    if (part.only.has_value()) {
      databases.insert(*part.only);
      continue;
    }
    absl::StatusOr<RespClient> client = open_(part.server);
    if (!client.ok()) return client.status();
    const absl::StatusOr<std::vector<int>> listed = ListDatabases(*client);
    if (!listed.ok()) return About(part.server, listed.status());
    databases.insert(listed->begin(), listed->end());
  }
  return databases;
}

bool CopySide::HasReplaced(const HostPort& server) const {
  if (kind_ != Kind::kCluster) return false;
  SourceMap map = map_;
  return map.Refresh(/*silent=*/{ToText(server)}).ok() && !map.shards().contains(ToText(server));
}

}  // namespace slotmesh::admin
