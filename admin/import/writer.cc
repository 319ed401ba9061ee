#include "admin/import/writer.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "slots/hash_slot.h"
#include "slots/strings.h"

namespace slotmesh::admin {
namespace {

constexpr absl::Duration kWriterPause = absl::Milliseconds(100);
constexpr const char* kScannedAtOnce = "1000";

std::vector<PendingKey> PendingKeysOf(std::vector<KeyState>& states, bool clustered) {
  std::vector<PendingKey> keys;
  keys.reserve(states.size());
  for (KeyState& state : states) {
    PendingKey& key = keys.emplace_back(PendingKey{.state = &state});
    if (clustered) key.slot = state.slot.has_value() ? *state.slot : slots::HashSlot(state.key);
  }
  return keys;
}

}  // namespace

absl::Status ClusterWriter::Find() {
  owners_.clear();
  if (env_.one_server) {
    routes_ = Routes{.primaries = {env_.member}, .owner = {}};
    return absl::OkStatus();
  }
  std::vector<HostPort> members = {env_.member};
  if (routes_) {
    members.insert(members.end(), routes_->primaries.begin(), routes_->primaries.end());
    members.insert(members.end(), routes_->replicas.begin(), routes_->replicas.end());
  }
  absl::Status last;
  for (const HostPort& member : members) {
    absl::StatusOr<RespClient> client = env_.open(member);
    last = client.status();
    if (!client.ok()) continue;
    absl::StatusOr<Routes> routes = ReadRoutes(*client, member);
    last = routes.status();
    if (!routes.ok()) continue;
    routes_ = *std::move(routes);
    return absl::OkStatus();
  }
  return last;
}

absl::Status ClusterWriter::Connect(int owner) {
  if (owner == Routes::kNobody) return absl::UnavailableError("nobody has the key's slot");
  if (owners_.contains(owner)) return absl::OkStatus();
  const HostPort& address = routes_->primaries[static_cast<size_t>(owner)];
  absl::StatusOr<RespClient> client = env_.open(address);
  if (!client.ok()) return client.status();
  absl::StatusOr<RespClient> probe = env_.open(address);
  if (!probe.ok()) return probe.status();
  owners_.try_emplace(owner, target(), address, *std::move(client), *std::move(probe), env_.now);
  return absl::OkStatus();
}

absl::StatusOr<std::string> ClusterWriter::TryOnce(std::vector<PendingKey>& keys,
                                                   const WriteOptions& options) {
  std::map<int, std::vector<PendingKey*>> shares;
  for (PendingKey& key : keys) shares[routes_->owner[key.slot]].push_back(&key);
  std::string why;
  for (const auto& [owner, share] : shares) {
    if (const absl::Status connected = Connect(owner); !connected.ok()) {
      why = ToStd(connected.message());
      continue;
    }
    const absl::Status entered = owners_.at(owner).Enter(*share.front()->state, options.action);
    if (entered.ok()) continue;
    owners_.erase(owner);
    if (absl::IsFailedPrecondition(entered)) return entered;
    return std::string(entered.message());
  }
  absl::Status refused;
  const auto drop_if_failed = [&](int owner, const absl::Status& status) {
    if (status.ok()) return;
    if (absl::IsFailedPrecondition(status)) refused.Update(status);
    why = ToStd(status.message());
    for (PendingKey* key : shares.at(owner))
      key->may_be_written = options.action == WriteAction::kAdd;
    owners_.erase(owner);
  };
  // All owners get their keys before any reply is read, so that they work in parallel.
  for (const auto& [owner, share] : shares) {
    if (owners_.contains(owner))
      drop_if_failed(owner, owners_.at(owner).Send(share, options.action));
  }
  for (const auto& [owner, share] : shares) {
    if (owners_.contains(owner)) drop_if_failed(owner, owners_.at(owner).Receive(options, &why));
  }
  if (!refused.ok()) return refused;
  return why;
}

absl::Status ClusterWriter::Write(std::vector<KeyState> states, const WriteOptions& options) {
  const absl::Time begin = env_.now();
  if (!routes_) {
    if (const absl::Status found = Find(); !found.ok()) return found;
  }
  std::vector<PendingKey> keys = PendingKeysOf(states, routes_->clustered);
  while (true) {
    const absl::StatusOr<std::string> why = TryOnce(keys, options);
    if (!why.ok()) return why.status();
    std::erase_if(keys, [](const PendingKey& key) { return key.done; });
    if (keys.empty()) return absl::OkStatus();
    if (env_.now() - begin > kWritePatience) {
      return absl::UnavailableError(absl::StrCat(env_.name, " does not take writes: ", *why));
    }
    if (why->empty() || why->starts_with(kNoCopies)) continue;
    // What was sent on connections that broke, or to old owners, is given up with them.
    if (!why->starts_with("MOVED ")) env_.sleep(kWriterPause);
    (void)Find();
  }
}

absl::StatusOr<bool> ClusterWriter::IsClustered() {
  if (const absl::Status found = Find(); !found.ok()) return found;
  return routes_->clustered;
}

absl::StatusOr<std::vector<HostPort>> ClusterWriter::Primaries() {
  if (const absl::Status found = Find(); !found.ok()) return found;
  return routes_->primaries;
}

absl::StatusOr<uint64_t> ClusterWriter::CountKeys(const std::set<int>& databases, bool* denied) {
  if (const absl::Status found = Find(); !found.ok()) return found;
  uint64_t count = 0;
  for (const HostPort& primary : routes_->primaries) {
    absl::StatusOr<RespClient> client = env_.open(primary);
    if (!client.ok()) return client.status();
    for (const int database : databases) {
      const absl::Status selected =
          database == 0 ? absl::OkStatus() : SelectOnTarget(*client, database, target());
      if (!selected.ok()) return selected;
      const absl::StatusOr<node::ReplyValue> keys = client->Ask({"DBSIZE"});
      if (!keys.ok()) return keys.status();
      *denied = *denied || keys->is_error();
      count += static_cast<uint64_t>(keys->integer);
    }
  }
  return count;
}

absl::StatusOr<bool> ClusterWriter::IsEmpty(int database) {
  bool denied = false;
  const absl::StatusOr<uint64_t> there = CountKeys({database}, &denied);
  if (!there.ok()) return there.status();
  return *there == 0 && !denied;
}

absl::Status ClusterWriter::CheckRoom(const std::set<int>& databases, bool replace) {
  bool denied = false;
  const absl::StatusOr<uint64_t> there = CountKeys(databases, &denied);
  if (!there.ok()) return there.status();
  if (*there > 0 && !replace) {
    return absl::FailedPreconditionError(
        absl::StrCat(env_.name, " has ", Counted(*there, "key"),
                     " already: with --replace they stay, and those of the same name get what "
                     "the source has"));
  }
  return absl::OkStatus();
}

absl::Status ClusterWriter::ForEachKey(
    int database, const std::function<void(absl::Span<const node::ReplyValue>)>& visit) {
  const absl::Time begin = env_.now();
  while (true) {
    absl::Status status = Find();
    if (status.ok()) status = ScanAll(database, visit);
    if (status.ok() || env_.now() - begin > kWritePatience) return status;
    env_.sleep(kWriterPause);
  }
}

absl::Status ClusterWriter::ScanAll(
    int database, const std::function<void(absl::Span<const node::ReplyValue>)>& visit) {
  for (const HostPort& primary : routes_->primaries) {
    absl::StatusOr<RespClient> client = env_.open(primary);
    if (!client.ok()) return client.status();
    const absl::StatusOr<node::ReplyValue> selected =
        client->Ask({"SELECT", absl::StrCat(database)});
    if (!selected.ok()) return selected.status();
    if (selected->text.starts_with("ERR ")) continue;  // It has no such database.
    if (selected->is_error()) return About(primary, absl::UnavailableError(selected->text));
    std::string cursor = "0";
    do {
      const absl::StatusOr<node::ReplyValue> page =
          client->Ask({"SCAN", cursor, "COUNT", kScannedAtOnce});
      if (!page.ok()) return page.status();
      if (page->elements.size() != 2) return absl::UnavailableError(page->DebugString());
      cursor = page->elements[0].text;
      visit(page->elements[1].elements);
    } while (cursor != "0");
  }
  return absl::OkStatus();
}

}  // namespace slotmesh::admin
