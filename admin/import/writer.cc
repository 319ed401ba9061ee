#include "admin/import/writer.h"

#include <algorithm>
#include <utility>

#include "absl/container/inlined_vector.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "admin/import/plain_copy.h"
#include "node/resp/errors.h"
#include "node/resp/request_text.h"
#include "slots/hash_slot.h"
#include "slots/strings.h"

namespace slotmesh::admin {
namespace {

constexpr absl::Duration kWriterPause = absl::Milliseconds(100);
constexpr const char* kScannedAtOnce = "1000";
constexpr std::string_view kNoCopies = "NOREPLICAS ";

bool RefusesPayload(std::string_view error) {
  return error == node::errors::kBadPayload || error == node::errors::kBadDataFormat;
}

void AppendSet(const KeyState& state, ClusterWriter::Action action, std::string* requests) {
  const std::string ttl = state.ttl_ms > 0 ? absl::StrCat(state.ttl_ms) : "";
  absl::InlinedVector<std::string_view, 6> words = {"SET", state.key, state.payload};
  if (action == ClusterWriter::Action::kAdd) words.emplace_back("NX");
  if (!ttl.empty()) words.insert(words.end(), {state.absolute_ttl ? "PXAT" : "PX", ttl});
  node::AppendRequest(*requests, words);
}

void AppendChange(const KeyState& state, ClusterWriter::Action action, std::string* requests) {
  using Action = ClusterWriter::Action;
  if (action == Action::kLookUp) return node::AppendRequest(*requests, {"EXISTS", state.key});
  if (state.is_text) return AppendSet(state, action, requests);
  if (state.payload.empty()) return node::AppendRequest(*requests, {"DEL", state.key});
  const std::string ttl = absl::StrCat(state.ttl_ms);
  std::vector<std::string_view> words = {"RESTORE", state.key, ttl, state.payload};
  if (action == Action::kReplace) words.emplace_back("REPLACE");
  if (state.absolute_ttl) words.emplace_back("ABSTTL");
  node::AppendRequest(*requests, words);
}

bool SaysKeyExists(const node::ReplyValue& reply, ClusterWriter::Action action) {
  if (reply.is_error()) return reply.text.starts_with("BUSYKEY ");
  if (action == ClusterWriter::Action::kAdd) return reply.is_null();
  return action == ClusterWriter::Action::kLookUp && reply.integer > 0;
}

}  // namespace

absl::Status ClusterWriter::Find() {
  if (env_.one_server) {
    routes_ = Routes{.primaries = {env_.member}, .owner = {}};
    owners_.clear();
    return absl::OkStatus();
  }
  std::vector<HostPort> members = {env_.member};
  if (routes_) members.insert(members.end(), routes_->primaries.begin(), routes_->primaries.end());
  absl::Status last;
  for (const HostPort& member : members) {
    absl::StatusOr<RespClient> client = env_.open(member);
    last = client.status();
    if (!client.ok()) continue;
    absl::StatusOr<Routes> routes = ReadRoutes(*client, member);
    last = routes.status();
    if (!routes.ok()) continue;
    routes_ = *std::move(routes);
    owners_.clear();
    return absl::OkStatus();
  }
  return last;
}

absl::StatusOr<ClusterWriter::Owner*> ClusterWriter::OwnerOf(const KeyState& state) {
  const int index = routes_->owner[slots::HashSlot(state.key)];
  if (index == Routes::kNobody) return absl::UnavailableError("nobody has the key's slot");
  const auto found = owners_.find(index);
  if (found != owners_.end()) return &found->second;
  absl::StatusOr<RespClient> client = env_.open(routes_->primaries[static_cast<size_t>(index)]);
  if (!client.ok()) return client.status();
  // A primary that dies must not take with it what it has confirmed. (Not all servers know that.)
  const auto synced = client->Ask({"CLIENT", "WRITE-SAFETY", "synced"});
  if (!synced.ok()) return synced.status();
  Owner owner{.client = *std::move(client), .synced = !synced->is_error()};
  return &owners_.emplace(index, std::move(owner)).first->second;
}

absl::Status ClusterWriter::Select(RespClient& client, int database) const {
  const absl::StatusOr<node::ReplyValue> reply = client.Ask({"SELECT", absl::StrCat(database)});
  if (!reply.ok() || !reply->is_error()) return reply.status();
  if (IsTransientError(reply->text)) return absl::UnavailableError(reply->text);
  if (reply->text.starts_with("NOPERM ")) {
    return absl::FailedPreconditionError(absl::StrCat(env_.name, ": ", reply->text));
  }
  return absl::FailedPreconditionError(absl::StrCat(
      env_.name, " has no database ", database, " (", reply->text, "). ",
      routes_->clustered
          ? "Raise cluster-databases. To fill whole databases, give a single port as --node"
          : "Raise its directive databases"));
}

// SELECT is not pipelined, because the writes behind a refused one would reach another database.
absl::Status ClusterWriter::Enter(Owner& owner, const KeyState& state, Action action) const {
  if (owner.database != state.database) {
    if (absl::Status done = Select(owner.client, state.database); !done.ok()) return done;
    owner.database = state.database;
    owner.probed = false;
  }
  if (routes_->clustered || !owner.synced || action == Action::kLookUp ||
      std::exchange(owner.probed, true)) {
    return absl::OkStatus();
  }
  return AwaitCopies(owner, state.key);
}

// The single port holds a synced write for two node timeouts before it replies NOREPLICAS, and
// reads nothing more meanwhile. A batch would time out, so one small write waits in its place.
absl::Status ClusterWriter::AwaitCopies(Owner& owner, const std::string& key) const {
  absl::StatusOr<bool> lacks = LacksCopies(owner, key);
  if (!lacks.ok() || !*lacks) return lacks.status();
  owner.synced = false;
  const auto async = owner.client.Ask({"CLIENT", "WRITE-SAFETY", "async"});
  lacks = async.ok() ? LacksCopies(owner, key) : async.status();
  if (!lacks.ok() || !*lacks) return lacks.status();
  return absl::FailedPreconditionError(
      absl::StrCat("the shard of database ", owner.database,
                   " has too few replicas to accept writes (NOREPLICAS). Start its replicas, or "
                   "lower min-in-sync or min-replicas-to-write"));
}

absl::StatusOr<bool> ClusterWriter::LacksCopies(Owner& owner, const std::string& key) const {
  const absl::Time end = env_.now() + kPatience;
  absl::StatusOr<node::ReplyValue> reply = owner.client.Ask({"SETRANGE", key, "0", ""});
  while (absl::IsDeadlineExceeded(reply.status()) && env_.now() < end) reply = owner.client.Next();
  if (reply.ok()) return reply->is_error() && reply->text.starts_with(kNoCopies);
  if (!absl::IsDeadlineExceeded(reply.status())) return reply.status();
  return absl::UnavailableError(
      absl::StrCat("the shard of database ", owner.database,
                   " has no primary, or fewer live nodes than min-in-sync"));
}

absl::Status ClusterWriter::ReadReplies(Owner& owner, std::vector<KeyState>& states,
                                        std::vector<bool>* again, std::string* why,
                                        const Wish& wish) {
  absl::Status refused;
  for (const int index : owner.asked) {
    const absl::StatusOr<node::ReplyValue> reply = owner.client.Next();
    if (!reply.ok()) return reply.status();
    if (index >= 0 && SaysKeyExists(*reply, wish.action)) {
      (*again)[static_cast<size_t>(index)] = false;
      wish.existing->push_back(states[static_cast<size_t>(index)].key);
    } else if (!reply->is_error()) {
      if (index >= 0) (*again)[static_cast<size_t>(index)] = false;
    } else if (IsTransientError(reply->text)) {
      *why = reply->text;
      owner.lacks_copies = owner.lacks_copies || reply->text.starts_with(kNoCopies);
    } else if (index >= 0 && RefusesPayload(reply->text) &&
               RewriteHashForRedis(&states[static_cast<size_t>(index)].payload)) {
      continue;
    } else if (index >= 0 && wish.unreadable != nullptr && RefusesPayload(reply->text)) {
      (*again)[static_cast<size_t>(index)] = false;
      wish.unreadable->push_back(states[static_cast<size_t>(index)].key);
    } else if (index >= 0) {
      refused = absl::FailedPreconditionError(absl::StrCat(
          env_.name, " refuses the key \"",
          absl::CHexEscape(states[static_cast<size_t>(index)].key), "\": ", reply->text,
          RefusesPayload(reply->text) ? ". The value needs a newer server or a module" : ""));
    } else {
      refused = absl::FailedPreconditionError(absl::StrCat(env_.name, " says: ", reply->text));
    }
  }
  return refused;
}

absl::StatusOr<std::string> ClusterWriter::TryOnce(std::vector<KeyState>* states,
                                                   const Wish& wish) {
  std::string why;
  std::vector<bool> again(states->size(), true);
  for (size_t i = 0; i < states->size(); ++i) {
    const KeyState& state = (*states)[i];
    const absl::StatusOr<Owner*> owner = OwnerOf(state);
    if (!owner.ok()) {
      why = ToStd(owner.status().message());
      continue;
    }
    if (const absl::Status entered = Enter(**owner, state, wish.action); !entered.ok()) {
      owners_.clear();  // Nothing has been sent, and a reply may be outstanding.
      if (absl::IsFailedPrecondition(entered)) return entered;
      return std::string(entered.message());
    }
    AppendChange(state, wish.action, &(*owner)->requests);
    (*owner)->asked.push_back(static_cast<int>(i));
  }
  for (auto& [index, owner] : owners_) {
    if (owner.client.Send(owner.requests).ok()) continue;
    why = "a connection broke";
    owner.asked.clear();
  }
  for (auto& [index, owner] : owners_) {
    const absl::Status read = ReadReplies(owner, *states, &again, &why, wish);
    if (absl::IsFailedPrecondition(read)) return read;
    if (!read.ok()) why = ToStd(read.message());
    owner.asked.clear();
    owner.requests.clear();
    if (!std::exchange(owner.lacks_copies, false)) continue;
    // The only one there is: it confirms what it has.
    node::AppendRequest(owner.requests, {"CLIENT", "WRITE-SAFETY", "async"});
    owner.asked.push_back(-1);
  }
  size_t kept = 0;
  for (size_t i = 0; i < states->size(); ++i) {
    if (again[i]) std::swap((*states)[kept++], (*states)[i]);
  }
  states->resize(kept);
  return why;
}

absl::Status ClusterWriter::Write(std::vector<KeyState> states, const Wish& wish) {
  const absl::Time begin = env_.now();
  if (!routes_) {
    if (const absl::Status found = Find(); !found.ok()) return found;
  }
  while (true) {
    const absl::StatusOr<std::string> why = TryOnce(&states, wish);
    if (!why.ok()) return why.status();
    if (states.empty()) return absl::OkStatus();
    if (env_.now() - begin > kPatience) {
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
      const absl::Status selected = database == 0 ? absl::OkStatus() : Select(*client, database);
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
    if (status.ok() || env_.now() - begin > kPatience) return status;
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
