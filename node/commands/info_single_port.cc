#include "node/commands/info_single_port.h"

#include <optional>
#include <utility>

#include "node/command/reply_from_all.h"
#include "node/commands/client_line.h"
#include "node/commands/info_sections.h"
#include "slots/strings.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kWithKeySizes = "keysizes";
// An answer has the four ClientCounts. Each database then has its number and its two Lines.
constexpr size_t kCountWords = 4;
constexpr size_t kDatabaseWords = 3;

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

}  // namespace

std::vector<std::string_view> InfoQuestion(const Client& client, bool with_key_sizes) {
  return {client.single.space, with_key_sizes ? kWithKeySizes : ""};
}

AllNodes::Answer AnswerInfo(Engine& engine, const ClientTable& clients, Args question) {
  if (question.size() != 2) return {};
  const ClientCounts counts = CountClients(clients);
  AllNodes::Answer answer = {StrCat(counts.connected), StrCat(counts.blocked),
                             StrCat(counts.tracking), StrCat(counts.subscribed)};
  if (engine.replication.is_replica || engine.loading.active) return answer;
  for (const int index : engine.keyspace.whole_indexes()) {
    const Database& database = engine.keyspace.database(index);
    const std::optional<slots::WholeDatabase>& record = database.record();
    if (database.size() == 0 || !record.has_value() || record->name.user != question[0]) continue;
    const uint32_t number = record->name.number;
    InfoText keyspace;
    WriteKeyCounts(engine, database, number, keyspace);
    InfoText key_sizes;
    if (question[1] == kWithKeySizes) WriteKeySizes(engine, database, number, key_sizes);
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
  for (const AllNodes::Answer& answer : answers) {
    for (size_t i = kCountWords; i + kDatabaseWords <= answer.size(); i += kDatabaseWords) {
      const std::optional<uint64_t> number = ParseUint64(answer[i]);
      // Two nodes may describe one database at the end of a move or a failover.
      if (number.has_value()) info.databases[*number] = {answer[i + 1], answer[i + 2]};
    }
  }
  info.port = client.tls ? engine.config.single_tls_port : engine.config.single_port;
  info.policy = std::as_const(engine.keyspace).database(client.database).limit().policy;
  return info;
}

}  // namespace slotmesh::node
