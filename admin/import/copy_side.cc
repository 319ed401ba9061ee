#include "admin/import/copy_side.h"

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "admin/import/source.h"
#include "admin/resp/layout.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

// Bounds the search for a slot's owner, because views from different moments can form a cycle.
constexpr int kOwnerHopsMax = 5;

// The layout of a cluster as one server sees it.
struct ServerView {
  Routes routes;
  std::vector<std::string> primaries;         // Those of `routes`, as text.
  std::map<slots::Slot, HostPort> migrating;  // The server's slots that move key by key.
};

absl::StatusOr<ServerView> ReadServerView(const HostPort& server, const OpenConnection& open) {
  ASSIGN_OR_RETURN(RespClient client, open(server));
  ASSIGN_OR_RETURN(const Layout layout, ReadLayout(server, client, LayoutRights::kApplication));
  ServerView view{.routes = Routes(layout)};
  for (const HostPort& primary : view.routes.primaries) view.primaries.push_back(ToText(primary));
  // The user may lack the right to this request, so only a failed connection is an error.
  const auto detailed = ReadLayout(server, client, LayoutRights::kOperator);
  if (absl::IsUnavailable(detailed.status()) || absl::IsDeadlineExceeded(detailed.status()))
    return detailed.status();
  if (detailed.ok()) view.migrating = detailed->self.leaving;
  return view;
}

// A server that has given a slot away knows so before gossip has informed the others. So this
// follows the views from owner to owner, until one names itself. Empty if the slot has no owner.
std::string FindSlotOwner(int slot, const ServerView& first,
                          const std::map<std::string, ServerView>& views) {
  const ServerView* view = &first;
  std::string owner;
  for (int hop = 0; hop < kOwnerHopsMax && view->routes.owner[slot] != Routes::kNobody; ++hop) {
    const std::string& next = view->primaries[static_cast<size_t>(view->routes.owner[slot])];
    if (next == owner) break;
    owner = next;
    const auto found = views.find(owner);
    // An unreachable server keeps its slots until another one claims them.
    if (found == views.end()) break;
    view = &found->second;
  }
  return owner;
}

}  // namespace

std::string CopySide::Part::name() const {
  return whole_database.has_value() ? absl::StrCat("database ", *whole_database) : ToText(server);
}

absl::StatusOr<CopySide> CopySide::Open(const HostPort& seed, const OpenConnection& open,
                                        bool by_database) {
  ASSIGN_OR_RETURN(RespClient client, open(seed));
  ASSIGN_OR_RETURN(const Layout layout, ReadLayout(seed, client, LayoutRights::kApplication));
  Kind kind = Kind::kCluster;
  // A single port presents itself as a standalone server.
  if (!layout.clustered) {
    const absl::StatusOr<node::ReplyValue> info = client.Ask({"INFO", "server"});
    if (!info.ok()) return About(seed, info.status());
    const bool single = absl::StrContains(info->text, "slotmesh_version:") && IsSinglePort(client);
    kind = by_database || single ? Kind::kWholeDatabases : Kind::kServer;
  }
  CopySide side(kind, seed, open);
  RETURN_IF_ERROR(side.Refresh(/*probes=*/false));
  return side;
}

absl::Status CopySide::Refresh(bool probes) {
  if (kind_ == Kind::kWholeDatabases) return FindWholeDatabases(probes);
  if (kind_ == Kind::kServer) {
    parts_ = {{.server = seed_, .slots = slots::SlotSet::All()}};
    return absl::OkStatus();
  }
  return FindShards({});
}

absl::Status CopySide::FindShards(std::set<std::string> unreachable) {
  const size_t before = unreachable.size();
  RETURN_IF_ERROR(QueryPrimaries(&unreachable));
  // A failover may have ended during the wait for an unreachable primary.
  return unreachable.size() > before ? QueryPrimaries(&unreachable) : absl::OkStatus();
}

absl::Status CopySide::QueryPrimaries(std::set<std::string>* unreachable) {
  // Any server can give the first view. The seed may have failed or left the cluster.
  std::vector<HostPort> known = {last_responder_, seed_};
  for (const Part& part : parts_) known.push_back(part.server);
  known.insert(known.end(), replicas_.begin(), replicas_.end());
  absl::StatusOr<ServerView> first = absl::UnavailableError("");
  for (const HostPort& server : known) {
    if (unreachable->contains(ToText(server))) continue;
    first = ReadServerView(server, open_);
    if (first.ok()) {
      last_responder_ = server;
      break;
    }
    unreachable->insert(ToText(server));
  }
  if (!first.ok()) return first.status();
  if (!first->routes.replicas.empty()) replicas_ = first->routes.replicas;

  // A view may name primaries that the first one lacks. No cluster has more of them than slots.
  std::map<std::string, ServerView> views;
  std::map<std::string, HostPort> addresses;
  std::vector<HostPort> unasked = first->routes.primaries;
  while (!unasked.empty() && views.size() < slots::kSlotCount) {
    const HostPort server = unasked.back();
    unasked.pop_back();
    const std::string name = ToText(server);
    const bool is_new = addresses.emplace(name, server).second;
    if (!is_new || unreachable->contains(name)) continue;
    absl::StatusOr<ServerView> view = ReadServerView(server, open_);
    if (!view.ok()) {
      unreachable->insert(name);
      continue;
    }
    for (const HostPort& other : view->routes.primaries) unasked.push_back(other);
    views.emplace(name, *std::move(view));
  }

  std::map<std::string, Part> shards;
  for (int slot = 0; slot < slots::kSlotCount; ++slot) {
    const std::string owner = FindSlotOwner(slot, *first, views);
    if (!owner.empty()) shards[owner].slots.Add(static_cast<slots::Slot>(slot));
  }
  // A server that imports its first slot is in no view's list of primaries.
  for (const auto& [name, view] : views) {
    for (const auto& [slot, importer] : view.migrating) {
      addresses.emplace(ToText(importer), importer);
      shards[ToText(importer)].importing.Add(slot);
    }
  }
  parts_.clear();
  for (auto& [name, shard] : shards) {
    shard.server = addresses.at(name);
    parts_.push_back(std::move(shard));
  }
  return absl::OkStatus();
}

absl::Status CopySide::FindWholeDatabases(bool probes) {
  ASSIGN_OR_RETURN(RespClient client, open_(seed_));
  const absl::StatusOr<std::vector<int>> databases =
      probes ? ProbeDatabases(client) : ListDatabases(client);
  if (!databases.ok()) return About(seed_, databases.status());
  for (const int database : *databases) {
    if (std::ranges::any_of(parts_,
                            [&](const Part& part) { return part.whole_database == database; }))
      continue;
    parts_.push_back({.server = seed_, .whole_database = database, .slots = slots::SlotSet::All()});
  }
  return absl::OkStatus();
}

std::vector<HostPort> CopySide::Primaries() const {
  if (kind_ != Kind::kCluster) return {seed_};
  std::vector<HostPort> primaries;
  for (const Part& part : parts_) {
    if (part.slots.empty()) continue;
    const bool is_seed = part.name() == ToText(seed_);
    primaries.insert(is_seed ? primaries.begin() : primaries.end(), part.server);
  }
  return primaries;
}

absl::StatusOr<std::set<int>> CopySide::Databases() const {
  std::set<int> databases;
  for (const Part& part : parts_) {
    if (part.whole_database.has_value()) {
      databases.insert(*part.whole_database);
      continue;
    }
    ASSIGN_OR_RETURN(RespClient client, open_(part.server));
    const absl::StatusOr<std::vector<int>> listed = ListDatabases(client);
    if (!listed.ok()) return About(part.server, listed.status());
    databases.insert(listed->begin(), listed->end());
  }
  return databases;
}

bool CopySide::HasReplaced(const HostPort& server) const {
  if (kind_ != Kind::kCluster) return false;
  // The caller is waiting for `server` already, so asking it again would only add a timeout.
  const std::string name = ToText(server);
  CopySide latest = *this;
  return latest.FindShards(/*unreachable=*/{name}).ok() &&
         !std::ranges::contains(latest.parts_, name, &Part::name);
}

}  // namespace slotmesh::admin
