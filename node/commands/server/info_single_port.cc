#include "node/commands/server/info_single_port.h"

#include <algorithm>
#include <climits>
#include <optional>
#include <utility>

#include "absl/strings/str_split.h"
#include "node/commands/connection/client_line.h"
#include "node/commands/server/info_sections.h"
#include "node/engine/reply_from_all.h"
#include "node/engine/single_port.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// The request is a namespace, and a text with the selected database's index and the wanted
// sections. A node of protocol 3 has "keysizes" or nothing in that text.
//
// An answer has the four ClientCounts, and then groups of three words: a database's number and its
// two Lines; kWaitsGroup or kStatsGroup, the name of a field and its value; or kSectionGroup, the
// name of a section and its text. A node of protocol 3 skips the groups that begin with no number.
constexpr std::string_view kWaitsGroup = "waits";
constexpr std::string_view kStatsGroup = "stats";
constexpr std::string_view kSectionGroup = "section";
constexpr size_t kCountWords = 4;
constexpr size_t kGroupWords = 3;

ClientCounts CountClients(const ClientTable& clients) {
  ClientCounts counts;
  clients.ForEach([&](const Client& client) {
    if (!client.single_port) return;
    ++counts.connected;
    if (ShowsAsBlocked(client)) ++counts.blocked;
    if (client.tracking != nullptr) ++counts.tracking;
    if (client.subscriptions != nullptr) ++counts.subscribed;
  });
  return counts;
}

// The fields of the section Stats that a client's own node counts, rather than the owner.
void AddConnectionStats(const Engine& engine, AllNodes::Answer& answer) {
  const ServerStats& stats = engine.stats;
  const PubSub& pubsub = engine.messages.pubsub;
  const std::pair<std::string_view, uint64_t> fields[] = {
      {"total_connections_received", stats.connections_received},
      {"rejected_connections", stats.connections_rejected},
      {"client_query_buffer_limit_disconnections", stats.query_buffer_limit_disconnections},
      {"client_output_buffer_limit_disconnections", stats.output_buffer_limit_disconnections},
      {"pubsub_channels", pubsub.names(ChannelKind::kChannel)},
      {"pubsub_patterns", pubsub.names(ChannelKind::kPattern)},
      {"pubsubshard_channels", pubsub.names(ChannelKind::kShard)}};
  for (const auto& [name, value] : fields) {
    answer.insert(answer.end(), {std::string(kStatsGroup), std::string(name), StrCat(value)});
  }
}

// Does nothing if the section lacks the field.
void ReplaceField(std::string& section, std::string_view name, uint64_t value) {
  const std::string start = StrCat("\n", name, ":");
  const size_t line = section.find(start);
  if (line == std::string::npos) return;
  const size_t begin = line + start.size();
  section.replace(begin, section.find('\r', begin) - begin, StrCat(value));
}

void AddOwnersSections(Engine& engine, ServerFamily& family, int index, Args words,
                       AllNodes::Answer& answer) {
  const SinglePortInfo single{.selected = &std::as_const(engine.keyspace).database(index)};
  const InfoSource source{engine, family, &single};
  const auto add = [&answer](std::string_view name, std::string text) {
    answer.insert(answer.end(), {std::string(kSectionGroup), std::string(name), std::move(text)});
  };
  for (const InfoSection& section : InfoSections()) {
    if (section.place != InfoPlace::kOwner || !IsWanted(section, words)) continue;
    InfoText text;
    section.write(source, text);
    add(section.name, text.text());
  }
  add(kSectionsOfModules, SectionsOfModules(source, words));
}

void TakeGroup(const std::string& first, const std::string& second, const std::string& third,
               SinglePortInfo& info) {
  if (first == kSectionGroup) {
    info.of_owner[second] = third;
  } else if (first == kWaitsGroup) {
    const auto* field = std::ranges::find(kWaitFields, second);
    if (field == kWaitFields.end()) return;
    info.waits[field - kWaitFields.begin()] += ParseUint64(third).value_or(0);
  } else if (const std::optional<uint64_t> number = ParseUint64(first)) {
    // Two nodes may describe one database at the end of a move or a failover.
    info.databases[*number] = {second, third};
  }
}

}  // namespace

WaitCounts CountWaits(const Engine& engine) {
  return {engine.watches.watching_clients(), engine.blocked.with_deadline(),
          engine.watches.watched_keys(), engine.key_waiters.keys(),
          engine.key_waiters.keys_or_without()};
}

OwnedArgs InfoRequest(const Client& client, int database, Args words) {
  std::string text = StrCat(database);
  for (const std::string_view word : words) {
    // A word with a space names no section, but its parts might.
    text += StrCat(" ", word.empty() || word.contains(' ') ? "?" : word);
  }
  return OwnedArgs({client.single.namespace_name, text});
}

AllNodes::Answer AnswerInfo(Engine& engine, ServerFamily& family, Args request) {
  if (request.size() != 2) return {};
  std::vector<std::string_view> words;
  for (const absl::string_view word : absl::StrSplit(ToAbsl(request[1]), ' ')) {
    words.push_back(ToStd(word));
  }
  const ClientCounts counts = CountClients(family.clients);
  AllNodes::Answer answer = {StrCat(counts.connected), StrCat(counts.blocked),
                             StrCat(counts.tracking), StrCat(counts.subscribed)};
  const WaitCounts waits = CountWaits(engine);
  for (size_t i = 0; i < waits.size(); ++i) {
    answer.insert(answer.end(),
                  {std::string(kWaitsGroup), std::string(kWaitFields[i]), StrCat(waits[i])});
  }
  AddConnectionStats(engine, answer);
  const int64_t selected = ParseInt64(words[0]).value_or(0);
  if (selected > 0 && selected <= INT_MAX && engine.single_port->Owns(static_cast<int>(selected))) {
    AddOwnersSections(engine, family, static_cast<int>(selected), Args(words).subspan(1), answer);
  }
  if (engine.replication.is_replica || engine.loading.active) return answer;
  const bool with_key_sizes = std::ranges::any_of(
      words, [](std::string_view word) { return EqualsIgnoreCase(word, "keysizes"); });
  for (const int index : engine.keyspace.whole_indexes()) {
    const Database& database = engine.keyspace.database(index);
    const std::optional<slots::WholeDatabase>& record = database.record();
    if (database.size() == 0 || !record.has_value() || record->name.user != request[0]) continue;
    const uint32_t number = record->name.number;
    InfoText keyspace;
    WriteKeyCounts(engine, database, number, keyspace);
    InfoText key_sizes;
    if (with_key_sizes) WriteKeySizes(engine, database, number, key_sizes);
    answer.insert(answer.end(), {StrCat(number), keyspace.text(), key_sizes.text()});
  }
  return answer;
}

SinglePortInfo CombineInfo(const Engine& engine, const Client& client,
                           const AllNodes::Answers& answers) {
  SinglePortInfo info;
  info.clients = {.connected = SumOfAnswers(answers, 0),
                  .blocked = SumOfAnswers(answers, 1),
                  .tracking = SumOfAnswers(answers, 2),
                  .subscribed = SumOfAnswers(answers, 3)};
  std::map<std::string_view, uint64_t> sums;
  for (const AllNodes::Answer& answer : answers) {
    for (size_t i = kCountWords; i + kGroupWords <= answer.size(); i += kGroupWords) {
      if (answer[i] == kStatsGroup) sums[answer[i + 1]] += ParseUint64(answer[i + 2]).value_or(0);
      TakeGroup(answer[i], answer[i + 1], answer[i + 2], info);
    }
  }
  if (const auto stats = info.of_owner.find("stats"); stats != info.of_owner.end()) {
    for (const auto& [name, sum] : sums) ReplaceField(stats->second, name, sum);
  }
  info.port = client.tls ? engine.config.single_tls_port : engine.config.single_port;
  info.selected = &std::as_const(engine.keyspace).database(client.database);
  return info;
}

}  // namespace slotmesh::node
