#include "admin/import/source.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "admin/import/plain_copy.h"
#include "node/resp/request_text.h"

namespace slotmesh::admin {
namespace {

constexpr std::string_view kNews = "__redis__:invalidate";
constexpr const char* kKeysAtOnce = "1000";
// How much one round of DUMP should bring: enough to be fast, little enough to be held in memory.
constexpr size_t kTakeBytes = 8 << 20;
constexpr size_t kTakeMax = 1000;
constexpr int kProbedDatabasesMax = 1024;

// Another server of the cluster answers for the key, or one soon will.
constexpr std::string_view kElsewhere[] = {"MOVED ",       "ASK ",     "TRYAGAIN ",
                                           "CLUSTERDOWN ", "LOADING ", "MASTERDOWN "};
bool SaysElsewhere(std::string_view error) {
  return std::any_of(std::begin(kElsewhere), std::end(kElsewhere),
                     [&](std::string_view code) { return error.starts_with(code); });
}
bool IsElsewhere(const node::ReplyValue& reply) {
  return reply.is_error() && SaysElsewhere(reply.text);
}

// True if the key was removed or replaced between two commands that read it.
bool SaysChanged(std::string_view error) {
  return error.starts_with("WRONGTYPE ") || error.starts_with("NOGROUP ") ||
         error.starts_with("ERR no such key");
}

// Of "MOVED 3999 10.0.0.1:6381" and its like; without a host it is that of the server that says so.
std::optional<HostPort> ServerIn(const std::string& error, const HostPort& asked) {
  if (!error.starts_with("MOVED ") && !error.starts_with("ASK ")) return std::nullopt;
  const size_t at = error.rfind(' ') + 1;
  const std::string host = absl::StartsWith(error.substr(at), ":") ? asked.host : "";
  const absl::StatusOr<HostPort> server = ParseHostPort(host + error.substr(at));
  return server.ok() ? std::optional(*server) : std::nullopt;
}

// Of what PTTL replies, which is negative for keys that have none.
int64_t TtlOf(int64_t pttl) { return pttl < 0 ? 0 : std::max<int64_t>(1, pttl); }

std::vector<int> DatabasesIn(const std::string& keyspace) {
  std::vector<int> databases;
  for (const absl::string_view line : absl::StrSplit(keyspace, "\r\n")) {
    int database = 0;
    if (!absl::StartsWith(line, "db")) continue;
    const absl::string_view number = line.substr(2, line.find(':') - 2);
    if (absl::SimpleAtoi(number, &database)) databases.push_back(database);
  }
  return databases;
}

}  // namespace

absl::StatusOr<std::vector<int>> ListDatabases(RespClient& client) {
  const absl::StatusOr<node::ReplyValue> keyspace = client.Ask({"INFO", "keyspace"});
  if (!keyspace.ok()) return keyspace.status();
  if (!keyspace->is_error()) return DatabasesIn(keyspace->text);
  return absl::FailedPreconditionError(absl::StrCat("INFO: ", keyspace->text));
}

absl::StatusOr<std::vector<int>> ProbeDatabases(RespClient& client) {
  absl::StatusOr<std::vector<int>> databases = ListDatabases(client);
  for (int number = 0; databases.ok() && number < kProbedDatabasesMax; ++number) {
    absl::StatusOr<node::ReplyValue> reply = client.Ask({"SELECT", absl::StrCat(number)});
    if (reply.ok() && reply->is_error()) break;
    if (reply.ok()) reply = client.Ask({"DBSIZE"});
    if (!reply.ok() || reply->is_error()) {
      return absl::UnavailableError(
          absl::StrCat("database ", number,
                       " cannot be read: ", reply.ok() ? reply->text : reply.status().message()));
    }
    const bool listed = std::find(databases->begin(), databases->end(), number) != databases->end();
    if (reply->integer > 0 && !listed) databases->push_back(number);
  }
  return databases;
}

absl::StatusOr<std::unique_ptr<Source>> Source::Open(const HostPort& address,
                                                     const OpenConnection& open,
                                                     std::optional<int> only) {
  absl::StatusOr<RespClient> data = open(address);
  if (!data.ok()) return data.status();
  absl::StatusOr<RespClient> news = open(address);
  if (!news.ok()) return news.status();
  std::unique_ptr<Source> source(new Source(address, only, *std::move(data), *std::move(news)));
  const absl::Status followed = only.has_value() ? source->FollowOne(*only) : source->Follow();
  if (!followed.ok()) return followed;
  return source;
}

absl::Status Source::Explain(const absl::Status& status) const {
  return absl::Status(status.code(), absl::StrCat(ToText(address_), ": ", status.message()));
}

absl::Status Source::Break(const absl::Status& status) {
  broken_ = true;
  return Explain(status);
}

absl::StatusOr<node::ReplyValue> Source::Ask(const std::vector<std::string>& words) {
  absl::StatusOr<node::ReplyValue> reply = data_.Ask(words);
  if (!reply.ok()) return Break(reply.status());
  if (!reply->is_error()) return reply;
  return Explain(absl::FailedPreconditionError(absl::StrCat(words[0], ": ", reply->text)));
}

// Tracking does not report SWAPDB. Returns 0 if the server does not show its statistics.
uint64_t Source::CountSwaps() {
  const absl::StatusOr<node::ReplyValue> stats = Ask({"INFO", "commandstats"});
  constexpr std::string_view kField = "cmdstat_swapdb:calls=";
  const size_t at = stats.ok() ? stats->text.find(kField) : std::string::npos;
  if (at == std::string::npos) return 0;
  return std::strtoull(stats->text.c_str() + at + kField.size(), nullptr, 10);
}

absl::Status Source::Follow() {
  const absl::StatusOr<node::ReplyValue> id = news_.Ask({"CLIENT", "ID"});
  if (!id.ok()) return Explain(id.status());
  if (id->is_error()) return Explain(absl::FailedPreconditionError(id->text));
  const absl::StatusOr<node::ReplyValue> listens = news_.Ask({"SUBSCRIBE", std::string(kNews)});
  if (!listens.ok()) return Explain(listens.status());
  if (listens->is_error()) return Explain(absl::FailedPreconditionError(listens->text));
  swaps_ = CountSwaps();
  return Ask({"CLIENT", "TRACKING", "ON", "REDIRECT", absl::StrCat(id->integer), "BCAST"}).status();
}

// The single port tracks only the shard of the selected database. news_ tracks for itself instead
// of being a REDIRECT target, because a load balancer may give each connection another node. Its
// requests and its invalidations then take the same way, in order.
absl::Status Source::FollowOne(int database) {
  const std::vector<std::string> requests[] = {{"HELLO", "3"},
                                               {"SELECT", absl::StrCat(database)},
                                               {"CLIENT", "TRACKING", "ON", "BCAST"},
                                               {"DBSIZE"}};
  for (const std::vector<std::string>& words : requests) {
    absl::StatusOr<node::ReplyValue> reply = news_.Ask(words);
    // The caller has read no key yet, so these invalidations do not matter.
    while (reply.ok() && reply->kind == node::ReplyKind::kPush) reply = news_.Next();
    if (!reply.ok()) return Explain(reply.status());
    if (reply->is_error()) {
      return Explain(absl::FailedPreconditionError(absl::StrCat(words[0], ": ", reply->text)));
    }
  }
  return absl::OkStatus();
}

absl::StatusOr<std::vector<int>> Source::Databases() {
  if (only_.has_value()) return std::vector<int>{*only_};
  const absl::StatusOr<node::ReplyValue> keyspace = Ask({"INFO", "keyspace"});
  if (!keyspace.ok()) return keyspace.status();
  return DatabasesIn(keyspace->text);
}

absl::StatusOr<bool> Source::IsReplica() {
  const absl::StatusOr<node::ReplyValue> role = Ask({"ROLE"});
  if (!role.ok()) return role.status();
  return !role->elements.empty() && role->elements[0].text == "slave";
}

absl::StatusOr<uint64_t> Source::CountKeys() {
  const absl::StatusOr<std::vector<int>> databases = Databases();
  if (!databases.ok()) return databases.status();
  uint64_t count = 0;
  for (const int database : *databases) {
    if (const absl::Status selected = Select(database); !selected.ok()) return selected;
    const absl::StatusOr<node::ReplyValue> keys = Ask({"DBSIZE"});
    if (!keys.ok()) return keys.status();
    count += static_cast<uint64_t>(keys->integer);
  }
  return count;
}

absl::Status Source::Select(int database) {
  if (database == database_) return absl::OkStatus();
  const absl::Status selected = Ask({"SELECT", absl::StrCat(database)}).status();
  if (selected.ok()) database_ = database;
  return selected;
}

absl::StatusOr<std::vector<std::string>> Source::Scan(int database, std::string* cursor) {
  if (const absl::Status selected = Select(database); !selected.ok()) return selected;
  absl::StatusOr<node::ReplyValue> page = Ask({"SCAN", *cursor, "COUNT", kKeysAtOnce});
  if (!page.ok()) return page.status();
  if (page->elements.size() != 2)
    return Explain(absl::DataLossError("a reply to SCAN that is none"));
  *cursor = page->elements[0].text;
  std::vector<std::string> keys;
  for (node::ReplyValue& key : page->elements[1].elements) keys.push_back(std::move(key.text));
  return keys;
}

absl::StatusOr<Source::Taken> Source::Take(int database, absl::Span<const std::string> keys,
                                           bool asks) {
  if (const absl::Status selected = Select(database); !selected.ok()) return selected;
  Taken taken;
  taken.count = std::min(keys.size(), take_max_);
  const absl::Status done = TakeSome(database, keys.first(taken.count), /*asks=*/false, &taken);
  if (!done.ok()) return done;
  if (taken.elsewhere.empty() || !asks) return taken;
  // The slot may be on its way here, and the key be here already.
  std::vector<std::string> moved;
  for (Elsewhere& one : std::exchange(taken.elsewhere, {})) {
    if (one.error.starts_with("MOVED ")) {
      moved.push_back(std::move(one.key));
    } else {
      taken.elsewhere.push_back(std::move(one));
    }
  }
  const absl::Status asked = TakeSome(database, moved, /*asks=*/true, &taken);
  if (!asked.ok()) return asked;
  return taken;
}

absl::Status Source::TakeSome(int database, absl::Span<const std::string> keys, bool asks,
                              Taken* taken) {
  if (keys.empty()) return absl::OkStatus();
  std::string requests;
  for (const std::string& key : keys) {
    for (const char* command : {"PTTL", "DUMP"}) {
      if (asks) node::AppendRequest(requests, {"ASKING"});
      node::AppendRequest(requests, {command, key});
    }
  }
  if (const absl::Status sent = data_.Send(requests); !sent.ok()) return Break(sent);
  size_t bytes = 0;
  absl::Status refused;
  for (const std::string& key : keys) {
    node::ReplyValue replies[2];
    for (node::ReplyValue& reply : replies) {
      for (int i = asks ? 0 : 1; i < 2; ++i) {
        absl::StatusOr<node::ReplyValue> next = data_.Next();
        if (!next.ok()) return Break(next.status());
        reply = *std::move(next);
      }
    }
    auto& [ttl, payload] = replies;
    if (IsElsewhere(ttl) || IsElsewhere(payload)) {
      const std::string& error = IsElsewhere(payload) ? payload.text : ttl.text;
      taken->elsewhere.push_back({key, ServerIn(error, address_), error});
      continue;
    }
    for (const node::ReplyValue& reply : replies) {
      if (reply.is_error()) refused = absl::FailedPreconditionError(reply.text);
    }
    bytes += payload.text.size();
    RelabelNewerPayload(&payload.text);
    taken->states.push_back({database, key, std::move(payload.text), TtlOf(ttl.integer)});
  }
  if (!refused.ok()) return Explain(refused);
  if (bytes > kTakeBytes) take_max_ = std::max<size_t>(1, take_max_ / 2);
  if (bytes < kTakeBytes / 4) take_max_ = std::min(kTakeMax, take_max_ * 2);
  return absl::OkStatus();
}

absl::StatusOr<KeyState> Source::ReadPlainly(int database, const std::string& key, bool asks) {
  const auto ask = [&](const std::vector<std::string>& words) -> absl::StatusOr<node::ReplyValue> {
    absl::StatusOr<node::ReplyValue> reply = node::ReplyValue();
    if (asks) reply = data_.Ask({"ASKING"});
    if (reply.ok()) reply = data_.Ask(words);
    if (!reply.ok()) return Break(reply.status());
    if (reply->is_error()) return absl::AbortedError(reply->text);
    return reply;
  };
  const absl::StatusOr<node::ReplyValue> ttl = ask({"PTTL", key});
  if (!ttl.ok()) return ttl.status();
  absl::StatusOr<std::string> payload = ReadAsPayload(key, ask);
  if (!payload.ok()) return payload.status();
  return KeyState{database, key, *std::move(payload), TtlOf(ttl->integer)};
}

absl::StatusOr<Source::Taken> Source::TakePlainly(int database, absl::Span<const std::string> keys,
                                                  bool asks) {
  if (const absl::Status selected = Select(database); !selected.ok()) return selected;
  Taken taken{.count = keys.size()};
  for (const std::string& key : keys) {
    absl::StatusOr<KeyState> state = ReadPlainly(database, key, /*asks=*/false);
    if (asks && absl::StartsWith(state.status().message(), "MOVED ")) {
      state = ReadPlainly(database, key, /*asks=*/true);
    }
    const std::string error(state.status().message());
    if (state.ok()) {
      taken.states.push_back(*std::move(state));
    } else if (broken_) {
      return state.status();
    } else if (SaysElsewhere(error) || SaysChanged(error)) {
      taken.elsewhere.push_back({key, ServerIn(error, address_), error});
    } else {
      return absl::FailedPreconditionError(
          absl::StrCat("the target refuses the key \"", absl::CHexEscape(key), "\": ", error));
    }
  }
  return taken;
}

absl::Status Source::AddNews(node::ReplyValue& news, std::vector<std::string>* keys) const {
  std::vector<node::ReplyValue>& words = news.elements;
  const bool pushed = words.size() == 2 && words[0].text == "invalidate";
  if (!pushed && (words.size() != 3 || words[1].text != kNews)) return absl::OkStatus();
  if (words.back().is_null()) {
    return Explain(absl::DataLossError(
        "all of its data was removed (FLUSHALL): begin again with an empty cluster"));
  }
  for (node::ReplyValue& key : words.back().elements) keys->push_back(std::move(key.text));
  return absl::OkStatus();
}

absl::StatusOr<std::vector<std::string>> Source::Changed(absl::Duration wait) {
  std::vector<std::string> keys;
  while (true) {
    absl::StatusOr<std::optional<node::ReplyValue>> news =
        news_.Listen(keys.empty() ? wait : absl::ZeroDuration());
    if (!news.ok()) return Break(news.status());
    if (!news->has_value()) return keys;
    if (const absl::Status added = AddNews(**news, &keys); !added.ok()) return added;
  }
}

// The server answers behind all that it has said before. On a single port, DBSIZE reaches the
// database's owner, which may send the broadcasts of one turn behind the replies of that turn. The
// second request therefore collects what the first has overtaken.
absl::StatusOr<std::vector<std::string>> Source::ChangedUntilNow() {
  std::vector<std::string> keys;
  absl::Status done = AwaitNews(only_.has_value() ? "DBSIZE" : "PING", &keys);
  if (done.ok() && only_.has_value()) done = AwaitNews("DBSIZE", &keys);
  if (!done.ok()) return done;
  if (only_.has_value()) return keys;
  const uint64_t swaps = CountSwaps();
  if (std::exchange(swaps_, swaps) >= swaps) return keys;
  return Explain(absl::DataLossError(
      "its databases were swapped (SWAPDB): begin again with an empty cluster"));
}

absl::Status Source::AwaitNews(const char* command, std::vector<std::string>* keys) {
  std::string request;
  node::AppendRequest(request, {command});
  if (const absl::Status sent = news_.Send(request); !sent.ok()) return Break(sent);
  while (true) {
    absl::StatusOr<node::ReplyValue> news = news_.Next();
    if (!news.ok()) return Break(news.status());
    if (news->is_error()) return Explain(absl::FailedPreconditionError(news->text));
    if (news->kind != node::ReplyKind::kPush && news->elements.size() != 3) return absl::OkStatus();
    if (absl::Status added = AddNews(*news, keys); !added.ok()) return added;
  }
}

}  // namespace slotmesh::admin
