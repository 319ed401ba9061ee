#include "admin/import/source.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "admin/import/command_calls.h"
#include "admin/import/payload_from_commands.h"
#include "admin/resp/cause.h"
#include "admin/view/info_fields.h"
#include "admin/writer/payload_forms.h"
#include "admin/writer/series_payload.h"
#include "node/resp/request_text.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

constexpr const char* kKeysAtOnce = "1000";
constexpr absl::Duration kKeepAliveInterval = absl::Milliseconds(500);  // Below any `timeout`.
constexpr int kProbedDatabasesMax = 1024;

// Another server of the cluster answers for the key, or one soon will.
bool SaysElsewhere(Cause cause) {
  using enum Cause;
  constexpr Cause kElsewhere[] = {kMoved, kAsk, kTryAgain, kClusterDown, kLoading, kPrimaryDown};
  return std::ranges::count(kElsewhere, cause) > 0;
}
bool IsElsewhere(const node::ReplyValue& reply) { return SaysElsewhere(CauseOf(reply)); }

// True if the key was removed or replaced between two commands that read it.
bool SaysChanged(Cause cause) { return cause == Cause::kWrongType || cause == Cause::kNoSuchKey; }

// The same for TS.INFO, whose errors all have the code ERR. Tracking then reports the key.
bool SaysSeriesChanged(std::string_view error) {
  return error.starts_with("ERR TSDB: ") || error.starts_with("ERR WRONGTYPE");
}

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
  return RefusalOf(keyspace->text, "INFO: ");
}

absl::StatusOr<std::vector<int>> ProbeDatabases(RespClient& client) {
  absl::StatusOr<std::vector<int>> databases = ListDatabases(client);
  for (int number = 0; databases.ok() && number < kProbedDatabasesMax; ++number) {
    absl::StatusOr<node::ReplyValue> reply = client.Ask({"SELECT", absl::StrCat(number)});
    if (reply.ok() && reply->is_error()) break;
    if (reply.ok()) reply = client.Ask({"DBSIZE"});
    if (!reply.ok() || reply->is_error()) {
      const absl::Status why = reply.ok() ? RefusalOf(reply->text) : reply.status();
      return CausedBy(why, absl::UnavailableError(absl::StrCat(
                               "database ", number, " cannot be read: ", why.message())));
    }
    const bool listed = std::find(databases->begin(), databases->end(), number) != databases->end();
    if (reply->integer > 0 && !listed) databases->push_back(number);
  }
  return databases;
}

absl::StatusOr<std::unique_ptr<Source>> Source::Open(const HostPort& address,
                                                     const Options& options) {
  absl::StatusOr<RespClient> data = options.open(address);
  if (!data.ok()) return data.status();
  std::unique_ptr<Source> source(new Source(address, options, *std::move(data)));
  absl::Status ready = source->Identify();
  if (ready.ok() && options.tracking != Tracking::kNone) ready = source->Track();
  if (!ready.ok()) return ready;
  return source;
}

absl::Status Source::Identify() {
  const absl::Time asked = options_.now();
  const absl::StatusOr<node::ReplyValue> info = data_.Ask({"INFO", "server"});
  if (!info.ok()) return info.status();
  if (info->is_error() && IsTransientError(info->text)) return data_.Refusal("INFO", info->text);
  const InfoFields fields = ParseInfoFields(info->text);
  run_id_ = InfoField(fields, "run_id");
  if (const auto micros = static_cast<int64_t>(InfoNumber(fields, "server_time_usec"));
      micros > 0) {
    // The server has read its clock during the request, so a slow reply must not look like skew.
    const absl::Time there = absl::FromUnixMicros(micros);
    clock_ahead_ = there - std::max(asked, std::min(there, options_.now()));
  }
  return absl::OkStatus();
}

absl::Status Source::OpenFeed(bool redirected) {
  absl::StatusOr<RespClient> client = options_.open(address_);
  if (!client.ok()) return client.status();
  ChangeFeed feed({address_, *std::move(client), options_.keeps_waiting}, options_.only);
  absl::Status tracked = redirected ? feed.TrackThrough(data_) : feed.TrackItself();
  if (tracked.ok()) feed_.emplace(std::move(feed));
  return tracked;
}

absl::Status Source::Track() {
  absl::Status tracked = OpenFeed(/*redirected=*/false);
  // A load balancer may give each connection to a single port another node.
  if (!tracked.ok() && !options_.only.has_value()) tracked = OpenFeed(/*redirected=*/true);
  if (!tracked.ok() && !absl::IsFailedPrecondition(tracked)) return tracked;
  if (tracked.ok() || options_.tracking == Tracking::kIfAllowed) return HasSwapped().status();
  constexpr char kLimit[] = ". Without CLIENT TRACKING, only --once can copy";
  return CausedBy(tracked, {tracked.code(), absl::StrCat(tracked.message(), kLimit)});
}

// Redis and Valkey do not report SWAPDB through tracking. A server may hide its statistics.
absl::StatusOr<bool> Source::HasSwapped() {
  if (options_.only.has_value()) return false;
  const absl::StatusOr<node::ReplyValue> stats = data_.Ask({"INFO", "commandstats"});
  if (!stats.ok()) return stats.status();
  if (stats->is_error()) return false;
  const uint64_t swaps = CountCalls(stats->text, {"swapdb"});
  return std::exchange(swaps_, swaps) < swaps;
}

absl::Status Source::PreferDeadlines() {
  if (absl::Status selected = Select(options_.only.value_or(database_)).status(); !selected.ok())
    return selected;
  const absl::StatusOr<node::ReplyValue> reply = data_.Ask({"PEXPIRETIME", ""});
  reads_deadlines_ = reply.ok() && (!reply->is_error() || IsTransientError(reply->text));
  return reply.status();
}

KeyState Source::StateOf(int database, const std::string& key, std::string payload,
                         int64_t ttl) const {
  if (ttl < 0) return {database, key, std::move(payload)};
  return {database, key, std::move(payload), std::max<int64_t>(1, ttl), reads_deadlines_};
}

absl::StatusOr<std::vector<int>> Source::Databases() {
  if (options_.only.has_value()) return std::vector<int>{*options_.only};
  const absl::StatusOr<node::ReplyValue> keyspace = data_.Require({"INFO", "keyspace"});
  if (!keyspace.ok()) return keyspace.status();
  return DatabasesIn(keyspace->text);
}

// Some hosted servers lack ROLE.
absl::StatusOr<bool> Source::IsReplica() {
  const absl::StatusOr<node::ReplyValue> info = data_.Require({"INFO", "replication"});
  if (!info.ok()) return info.status();
  return InfoField(ParseInfoFields(info->text), "role") == "slave";
}

absl::StatusOr<uint64_t> Source::CountKeys() {
  if (!options_.only.has_value()) {
    const absl::StatusOr<node::ReplyValue> keyspace = data_.Require({"INFO", "keyspace"});
    if (!keyspace.ok()) return keyspace.status();
    return InfoKeys(ParseInfoFields(keyspace->text));
  }
  if (absl::Status selected = Select(*options_.only).status(); !selected.ok()) return selected;
  const absl::StatusOr<node::ReplyValue> keys = data_.Require({"DBSIZE"});
  if (!keys.ok()) return keys.status();
  return static_cast<uint64_t>(keys->integer);
}

absl::StatusOr<Source::RemovalCounts> Source::CountRemovals() {
  const absl::StatusOr<node::ReplyValue> info = data_.Ask({"INFO", "stats"});
  if (!info.ok()) return info.status();
  const InfoFields fields = ParseInfoFields(info->text);
  return RemovalCounts{InfoNumber(fields, "evicted_keys"), InfoNumber(fields, "expired_keys")};
}

absl::StatusOr<OwnerProcess> Source::Owner() {
  const absl::StatusOr<node::ReplyValue> info = data_.Require({"INFO", "persistence", "cpu"});
  if (!info.ok()) return info.status();
  const InfoFields fields = ParseInfoFields(info->text);
  if (!fields.contains("database_owner_missing")) return OwnerProcess(fields);
  return data_.Refusal("INFO", "TRYAGAIN the database's owner does not answer");
}

absl::StatusOr<bool> Source::Select(int database) {
  if (database == database_) return true;
  const absl::StatusOr<node::ReplyValue> reply = data_.Ask({"SELECT", absl::StrCat(database)});
  if (!reply.ok()) return reply.status();
  if (!reply->is_error()) {
    database_ = database;
    return true;
  }
  // Servers refuse a database that they lack in many ways. One with keys must never read as empty.
  if (reply->text.starts_with("ERR ")) {
    const absl::StatusOr<std::vector<int>> used = Databases();
    if (!used.ok()) return used.status();
    if (std::ranges::count(*used, database) == 0) return false;
  }
  return data_.Refusal("SELECT", reply->text);
}

absl::StatusOr<std::vector<std::string>> Source::Scan(int database, std::string* cursor) {
  const absl::StatusOr<bool> exists = Select(database);
  if (!exists.ok()) return exists.status();
  if (!*exists) {
    *cursor = "0";
    return std::vector<std::string>();
  }
  absl::StatusOr<node::ReplyValue> page = data_.Require({"SCAN", *cursor, "COUNT", kKeysAtOnce});
  if (!page.ok()) return page.status();
  if (page->elements.size() != 2)
    return About(address_, absl::DataLossError("a malformed reply to SCAN"));
  *cursor = page->elements[0].text;
  std::vector<std::string> keys;
  for (node::ReplyValue& key : page->elements[1].elements) keys.push_back(std::move(key.text));
  return keys;
}

absl::StatusOr<Source::DumpResult> Source::Dump(int database, absl::Span<const std::string> keys,
                                                bool asking) {
  const absl::StatusOr<bool> exists = Select(database);
  if (!exists.ok()) return exists.status();
  DumpResult taken;
  taken.states.reserve(keys.size());
  if (!*exists) {
    for (const std::string& key : keys) taken.states.push_back({database, key});
    return taken;
  }
  const absl::Status done = TakeSome(database, keys, /*asking=*/false, &taken);
  if (!done.ok()) return done;
  if (taken.redirects.empty() || !asking) return taken;
  // The slot may be on its way here, and the key be here already.
  std::vector<std::string> moved;
  for (Redirect& one : std::exchange(taken.redirects, {})) {
    if (CauseOfReply(one.error) == Cause::kMoved) {
      moved.push_back(std::move(one.key));
    } else {
      taken.redirects.push_back(std::move(one));
    }
  }
  const absl::Status asked = TakeSome(database, moved, /*asking=*/true, &taken);
  if (!asked.ok()) return asked;
  return taken;
}

absl::Status Source::TakeSome(int database, absl::Span<const std::string> keys, bool asking,
                              DumpResult* taken) {
  if (keys.empty()) return absl::OkStatus();
  std::string requests;
  for (const std::string& key : keys) {
    for (const char* command : {ttl_command(), "DUMP"}) {
      if (asking) node::AppendRequest(requests, {"ASKING"});
      node::AppendRequest(requests, {command, key});
    }
  }
  if (const absl::Status sent = data_.Send(requests); !sent.ok()) return sent;
  std::vector<KeyReplies> replies(keys.size());
  for (KeyReplies& one : replies) {
    ASSIGN_OR_RETURN(one.ttl, NextReply(asking));
    ASSIGN_OR_RETURN(one.payload, NextReply(asking));
  }
  RETURN_IF_ERROR(ReadSeriesLinks(database, keys, asking, absl::MakeSpan(replies)));
  absl::Status refused;
  for (size_t i = 0; i < keys.size(); ++i) {
    const std::string& key = keys[i];
    auto& [ttl, payload] = replies[i];
    if (IsElsewhere(ttl) || IsElsewhere(payload)) {
      const std::string& error = IsElsewhere(payload) ? payload.text : ttl.text;
      taken->redirects.push_back({key, ServerIn(error, address_), error});
      continue;
    }
    if (ttl.is_error()) refused = data_.Refusal(ttl_command(), ttl.text);
    if (payload.is_error()) refused = data_.Refusal("DUMP", payload.text);
    RelabelNewerPayload(&payload.text);
    taken->states.push_back(StateOf(database, key, std::move(payload.text), ttl.integer));
  }
  return refused;
}

absl::StatusOr<node::ReplyValue> Source::NextReply(bool asking) {
  if (asking) RETURN_IF_ERROR(data_.Next().status());
  return data_.Next();
}

absl::Status Source::ReadSeriesLinks(int database, absl::Span<const std::string> keys, bool asking,
                                     absl::Span<KeyReplies> replies) {
  std::vector<size_t> series;
  for (size_t i = 0; i < keys.size(); ++i) {
    if (IsSeriesPayload(replies[i].payload.text)) {
      series.push_back(i);
    } else {
      known_links_.Forget(database, keys[i]);
    }
  }
  if (series.empty()) return absl::OkStatus();
  ASSIGN_OR_RETURN(const node::ReplyValue stats, data_.Ask({"INFO", "commandstats"}));
  known_links_.NoteStatistics(stats.text);
  std::vector<size_t> asked;
  std::string requests;
  for (const size_t i : series) {
    std::string& payload = replies[i].payload.text;
    if (const SeriesLinks* const links = known_links_.Find(database, keys[i], payload)) {
      if (!links->empty()) SetSeriesLinks(keys[i], *links, &payload);
      continue;
    }
    asked.push_back(i);
    if (asking) node::AppendRequest(requests, {"ASKING"});
    node::AppendRequest(requests, {"TS.INFO", keys[i]});
  }
  if (!asked.empty()) RETURN_IF_ERROR(data_.Send(requests));
  absl::Status refused;
  for (const size_t i : asked) {
    ASSIGN_OR_RETURN(node::ReplyValue info, NextReply(asking));
    if (IsElsewhere(info)) {
      replies[i].payload = std::move(info);
    } else if (!info.is_error()) {
      TakeSeriesInfo(database, keys[i], info, &replies[i].payload.text);
    } else if (!SaysSeriesChanged(info.text)) {
      refused = data_.Refusal("TS.INFO", info.text);
    }
  }
  return refused;
}

void Source::TakeSeriesInfo(int database, const std::string& key, const node::ReplyValue& info,
                            std::string* payload) {
  std::optional<SeriesLinks> links = SeriesLinks::FromInfo(info);
  if (!links) return;
  const std::string dumped = *payload;
  const LinkedPayload linked = SetSeriesLinks(key, *links, payload);
  // Only slotmesh dumps links. It shows one once its other key exists, and TS.INFO has no effect.
  if (!linked.had_links) known_links_.Remember(database, key, dumped, *std::move(links));
  if (!linked.incomplete_target || options_.warn == nullptr) return;
  options_.warn(
      absl::StrCat("The next sample of \"", absl::CHexEscape(*linked.incomplete_target),
                   "\" may be wrong, because its rule's bucket is longer than the retention of \"",
                   absl::CHexEscape(key), "\". Import an RDB file to keep that bucket."));
}

absl::StatusOr<KeyState> Source::ReadPlainly(int database, const std::string& key, bool asking) {
  const auto ask = [&](const std::vector<std::string>& words) -> absl::StatusOr<node::ReplyValue> {
    absl::StatusOr<node::ReplyValue> reply = node::ReplyValue();
    if (asking) reply = data_.Ask({"ASKING"});
    if (reply.ok()) reply = data_.Ask(words);
    if (!reply.ok()) return reply.status();
    if (reply->is_error()) return RefusalOf(reply->text);
    return reply;
  };
  const absl::StatusOr<node::ReplyValue> ttl = ask({ttl_command(), key});
  if (!ttl.ok()) return ttl.status();
  absl::StatusOr<std::string> payload = ReadAsPayload(key, ask);
  if (!payload.ok()) return payload.status();
  return StateOf(database, key, *std::move(payload), ttl->integer);
}

absl::StatusOr<Source::DumpResult> Source::DumpWithCommands(int database,
                                                            absl::Span<const std::string> keys,
                                                            bool asking) {
  if (const absl::Status selected = Select(database).status(); !selected.ok()) return selected;
  DumpResult taken;
  for (const std::string& key : keys) {
    absl::StatusOr<KeyState> state = ReadPlainly(database, key, /*asking=*/false);
    if (asking && CauseOf(state.status()) == Cause::kMoved) {
      state = ReadPlainly(database, key, /*asking=*/true);
    }
    const std::string error(state.status().message());
    if (state.ok()) {
      taken.states.push_back(*std::move(state));
    } else if (broken()) {
      return state.status();
    } else if (SaysElsewhere(CauseOf(state.status())) || SaysChanged(CauseOf(state.status()))) {
      taken.redirects.push_back({key, ServerIn(error, address_), error});
    } else {
      const std::string message =
          absl::StrCat("the destination refuses the key \"", absl::CHexEscape(key), "\": ", error);
      return CausedBy(state.status(), absl::FailedPreconditionError(message));
    }
  }
  return taken;
}

absl::StatusOr<KeyChanges> Source::Changed(absl::Duration wait) {
  if (options_.now() - caught_up_at_ >= kKeepAliveInterval) return ChangedUntilNow();
  KeyChanges changes;
  const absl::Status polled = tracks() ? feed_->Poll(wait, &changes) : data_.Listen(wait).status();
  if (!polled.ok()) return polled;
  return changes;
}

absl::StatusOr<KeyChanges> Source::ChangedUntilNow() {
  KeyChanges changes;
  absl::Status done = tracks() ? feed_->CatchUp(&changes) : absl::OkStatus();
  // For other sources, HasSwapped() keeps this connection busy.
  if (done.ok() && options_.only.has_value()) done = CountKeys().status();
  if (!done.ok()) return done;
  const absl::StatusOr<bool> swapped = HasSwapped();
  if (!swapped.ok()) return swapped.status();
  changes.all = changes.all || *swapped;
  caught_up_at_ = options_.now();
  return changes;
}

}  // namespace slotmesh::admin
