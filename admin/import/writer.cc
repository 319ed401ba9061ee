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
constexpr const char* kWaitMillis = "250";  // Below any timeout of the connection.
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

void AppendRun(absl::Span<const int> run, const std::vector<KeyState>& states,
               ClusterWriter::Action action, std::string* requests) {
  std::vector<std::string_view> words = {action == ClusterWriter::Action::kAdd ? "MSETNX" : "MSET"};
  words.reserve(1 + 2 * run.size());
  for (const int index : run) {
    const KeyState& state = states[static_cast<size_t>(index)];
    words.insert(words.end(), {state.key, state.payload});
  }
  node::AppendRequest(*requests, words);
}

// The reply says whether the server would take a write to `key`.
absl::StatusOr<node::ReplyValue> AskEmptyWrite(RespClient& client, const std::string& key) {
  return client.Ask({"SETRANGE", key, "0", ""});
}

void MarkUnconfirmed(const std::vector<int>& asked, ClusterWriter::Action action,
                     std::vector<KeyState>* states) {
  for (const int index : asked) {
    if (index >= 0)
      (*states)[static_cast<size_t>(index)].may_be_written = action == ClusterWriter::Action::kAdd;
  }
}

bool SaysKeyExists(const node::ReplyValue& reply, ClusterWriter::Action action) {
  if (reply.is_error()) return reply.text.starts_with("BUSYKEY ");
  if (action == ClusterWriter::Action::kAdd) return reply.is_null();
  return action == ClusterWriter::Action::kLookUp && reply.integer > 0;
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

absl::StatusOr<ClusterWriter::Owner*> ClusterWriter::OwnerOf(const KeyState& state) {
  const int index = routes_->owner[slots::HashSlot(state.key)];
  if (index == Routes::kNobody) return absl::UnavailableError("nobody has the key's slot");
  const auto found = owners_.find(index);
  if (found != owners_.end()) return &found->second;
  const HostPort& address = routes_->primaries[static_cast<size_t>(index)];
  absl::StatusOr<RespClient> client = env_.open(address);
  if (!client.ok()) return client.status();
  return &owners_.emplace(index, Owner{.address = address, .client = *std::move(client)})
              .first->second;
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
  if (action == Action::kLookUp || std::exchange(owner.probed, true)) return absl::OkStatus();
  if (!routes_->clustered) {
    if (absl::Status ready = AwaitCopies(owner, state.key); !ready.ok()) return ready;
  }
  const absl::StatusOr<node::ReplyValue> replicas = owner.client.Ask({"WAIT", "0", "0"});
  owner.has_replica = replicas.ok() && replicas->integer > 0;
  return replicas.status();
}

// The single port holds a synced write for two node timeouts before it replies NOREPLICAS, and
// reads nothing more meanwhile. A batch would time out, so one small write waits in its place.
absl::Status ClusterWriter::AwaitCopies(Owner& owner, const std::string& key) const {
  absl::StatusOr<bool> lacks = LacksCopies(owner, key);
  if (!lacks.ok() || !*lacks) return lacks.status();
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
  absl::StatusOr<node::ReplyValue> reply = AskEmptyWrite(owner.client, key);
  while (absl::IsDeadlineExceeded(reply.status()) && env_.now() < end) reply = owner.client.Next();
  if (reply.ok()) return reply->is_error() && reply->text.starts_with(kNoCopies);
  if (!absl::IsDeadlineExceeded(reply.status())) return reply.status();
  return absl::UnavailableError(
      absl::StrCat("the shard of database ", owner.database,
                   " has no primary, or fewer live nodes than min-in-sync"));
}

// Small strings without an expiry go by MSET, which saves work at both ends. slotmesh saves
// keys slot by slot, so its files give long runs.
size_t ClusterWriter::RunLength(absl::Span<const int> asked,
                                const std::vector<KeyState>& states) const {
  constexpr size_t kRunKeysMax = 100;
  constexpr size_t kRunValueBytesMax = 1024;
  size_t length = 0;
  slots::Slot slot = 0;
  for (const int index : asked.first(std::min(asked.size(), kRunKeysMax))) {
    if (index < 0) break;
    const KeyState& state = states[static_cast<size_t>(index)];
    if (!state.is_text || state.ttl_ms > 0 || state.goes_alone ||
        state.payload.size() > kRunValueBytesMax)
      break;
    const slots::Slot own = routes_->clustered ? slots::HashSlot(state.key) : 0;
    if (length > 0 && own != slot) break;
    slot = own;
    ++length;
  }
  return std::max<size_t>(length, 1);
}

// The owner works on the first requests while this thread writes the next ones.
absl::Status ClusterWriter::SendChanges(Owner& owner, const std::vector<KeyState>& states,
                                        Action action) const {
  constexpr size_t kSentAtOnceBytes = 32 << 10;
  owner.run_lengths.clear();
  for (absl::Span<const int> rest = owner.asked; !rest.empty();) {
    const absl::Span<const int> run =
        rest.first(owner.run_lengths.emplace_back(RunLength(rest, states)));
    rest.remove_prefix(run.size());
    if (run.size() > 1) {
      AppendRun(run, states, action, &owner.requests);
    } else if (run[0] >= 0) {
      AppendChange(states[static_cast<size_t>(run[0])], action, &owner.requests);
    }
    if (owner.requests.size() < kSentAtOnceBytes) continue;
    if (absl::Status sent = owner.client.Send(owner.requests); !sent.ok()) return sent;
    owner.requests.clear();
  }
  return owner.client.Send(owner.requests);
}

absl::StatusOr<ClusterWriter::Outcome> ClusterWriter::Judge(const Owner& owner,
                                                            const node::ReplyValue& reply,
                                                            KeyState& state,
                                                            const Wish& wish) const {
  if (SaysKeyExists(reply, wish.action)) {
    if (state.may_be_written) return Outcome::kWritten;
    wish.existing->push_back(state.key);
    return Outcome::kNeedsNoWrite;
  }
  if (!reply.is_error())
    return wish.action == Action::kLookUp ? Outcome::kNeedsNoWrite : Outcome::kWritten;
  if (RefusesPayload(reply.text) && RewriteHashForRedis(&state.payload)) return Outcome::kTryAgain;
  if (RefusesPayload(reply.text) && wish.unreadable != nullptr) {
    wish.unreadable->push_back(state.key);
    return Outcome::kNeedsNoWrite;
  }
  return absl::FailedPreconditionError(absl::StrCat(
      env_.name, " refuses the key \"", absl::CHexEscape(state.key), "\"",
      routes_->clustered ? " on " + ToText(owner.address) : "", ": ", reply.text,
      RefusesPayload(reply.text) ? ". The value needs a newer server or a module" : ""));
}

absl::Status ClusterWriter::ReadReplies(Owner& owner, std::vector<KeyState>& states,
                                        std::vector<bool>* again, std::vector<size_t>* written,
                                        std::string* why, const Wish& wish) {
  absl::Status refused;
  for (absl::Span<const int> rest = owner.asked; const size_t length : owner.run_lengths) {
    const absl::Span<const int> run = rest.first(length);
    rest.remove_prefix(length);
    const absl::StatusOr<node::ReplyValue> reply = owner.client.Next();
    if (!reply.ok()) return reply.status();
    if (length > 1) {
      // MSET replies OK, and MSETNX 1. Otherwise nothing is written, and each key tells its own
      // cause.
      const bool taken =
          !reply->is_error() && (wish.action == Action::kReplace || reply->integer == 1);
      for (const int index : run) states[static_cast<size_t>(index)].goes_alone = !taken;
      if (taken) written->insert(written->end(), run.begin(), run.end());
    }
    if (reply->is_error() && IsTransientError(reply->text)) {
      *why = reply->text;
      owner.lacks_copies = owner.lacks_copies || reply->text.starts_with(kNoCopies);
    } else if (run[0] < 0 && reply->is_error()) {
      refused = absl::FailedPreconditionError(absl::StrCat(env_.name, " says: ", reply->text));
    } else if (run[0] >= 0 && length == 1) {
      const auto index = static_cast<size_t>(run[0]);
      const absl::StatusOr<Outcome> outcome = Judge(owner, *reply, states[index], wish);
      if (!outcome.ok()) refused = outcome.status();
      if (outcome.ok() && *outcome == Outcome::kWritten) written->push_back(index);
      if (outcome.ok() && *outcome == Outcome::kNeedsNoWrite) (*again)[index] = false;
    }
  }
  return refused;
}

absl::Status ClusterWriter::Confirm(Owner& owner, const std::string& key) const {
  for (const absl::Time end = env_.now() + kReplicaPatience; env_.now() < end;) {
    const absl::StatusOr<node::ReplyValue> replicas = owner.client.Ask({"WAIT", "1", kWaitMillis});
    if (!replicas.ok() || replicas->integer > 0) return replicas.status();
    if (replicas->is_error()) return absl::UnavailableError(replicas->text);
  }
  owner.has_replica = false;
  const absl::StatusOr<node::ReplyValue> reply = AskEmptyWrite(owner.client, key);
  if (!reply.ok() || !reply->is_error() || !IsTransientError(reply->text)) return reply.status();
  return absl::UnavailableError(reply->text);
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
    (*owner)->asked.push_back(static_cast<int>(i));
  }
  for (auto& [index, owner] : owners_) {
    if (SendChanges(owner, *states, wish.action).ok()) continue;
    why = "a connection broke";
    MarkUnconfirmed(std::exchange(owner.asked, {}), wish.action, states);
    owner.run_lengths.clear();
  }
  for (auto& [index, owner] : owners_) {
    std::vector<size_t> written;
    absl::Status read = ReadReplies(owner, *states, &again, &written, &why, wish);
    if (absl::IsFailedPrecondition(read)) return read;
    if (read.ok() && owner.has_replica && !written.empty())
      read = Confirm(owner, (*states)[written.back()].key);
    if (read.ok()) {
      for (const size_t i : written) again[i] = false;
    } else {
      why = ToStd(read.message());
      MarkUnconfirmed(owner.asked, wish.action, states);
    }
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
