#include "node/load/client_reports.h"

#include <algorithm>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/commands/connection/client_line.h"
#include "node/engine/access_control.h"
#include "node/engine/client_limit.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {
namespace {

std::string ReportedText(std::string_view text) {
  return std::string(text.substr(0, admin::kReportedTextBytesMax));
}

size_t MeasureClient(const Engine& engine, Client& client) {
  if (client.host() != nullptr) client.host()->MeasureBuffers(client);
  return ClientMemory(client, engine.watches.CountOf(client));
}

admin::ClientLink LinkOfClient(const Client& client) {
  if (client.is_replica) return admin::ClientLink::kReplica;
  if (client.is_primary) return admin::ClientLink::kPrimary;
  if (client.tunnel != nullptr) return admin::ClientLink::kRelay;
  return client.internal ? admin::ClientLink::kModule : admin::ClientLink::kNone;
}

admin::ClientLoad LoadOfClient(const Engine& engine, Client& client) {
  const auto seconds_since = [&](int64_t then_ms) {
    return static_cast<uint64_t>(std::max<int64_t>(0, engine.now_ms - then_ms) / kMillisPerSecond);
  };
  return {.id = client.id(),
          .address = ReportedText(client.address),
          .name = ReportedText(client.name),
          .user = ReportedText(AccessControl::NameOf(client)),
          .library = ReportedText(client.lib_name),
          .flags = ClientFlagLetters(client),
          .command =
              client.last_command == nullptr ? "" : ReportedText(client.last_command->full_name()),
          .age_seconds = seconds_since(client.created_ms),
          .idle_seconds = seconds_since(client.last_interaction_ms),
          .memory_bytes = MeasureClient(engine, client),
          .commands = client.commands,
          .link = LinkOfClient(client)};
}

int64_t RankOf(const Engine& engine, Client& client, ClientOrder order) {
  switch (order) {
    case ClientOrder::kMemory:
      return static_cast<int64_t>(MeasureClient(engine, client));
    case ClientOrder::kCommands:
      return static_cast<int64_t>(client.commands);
    case ClientOrder::kAge:
      return -client.created_ms;
    case ClientOrder::kIdle:
      return -client.last_interaction_ms;
  }
  return 0;
}

}  // namespace

admin::SlowReport ReportSlowLog(const Engine& engine, size_t count) {
  admin::SlowReport report{.total = engine.slow_log.entries().size()};
  for (const SlowLog::Entry& entry : engine.slow_log.entries()) {
    if (report.rows.size() == count) break;
    admin::SlowCommand& row = report.rows.emplace_back(
        admin::SlowCommand{.unix_seconds = static_cast<uint64_t>(entry.unix_seconds),
                           .micros = static_cast<uint64_t>(entry.amount),
                           .client = ReportedText(entry.client_address),
                           .client_name = ReportedText(entry.client_name)});
    for (size_t i = 0; i < std::min(entry.words.size(), SlowLog::EntrySize().words); ++i)
      row.words.push_back(ReportedText(entry.words[i]));
  }
  return report;
}

admin::ClientReport ReportClients(const Engine& engine, const ClientTable& clients,
                                  absl::Span<const ClientOrder> orders, size_t count) {
  std::vector<std::pair<int64_t, Client*>> users;
  std::vector<std::pair<int64_t, Client*>> links;
  clients.ForEach([&](Client& client) {
    (LinkOfClient(client) == admin::ClientLink::kNone ? users : links).emplace_back(0, &client);
  });
  std::set<Client*> chosen;
  for (auto* const ranked : {&users, &links}) {
    const auto end = ranked->begin() + static_cast<ptrdiff_t>(std::min(count, ranked->size()));
    for (const ClientOrder order : orders) {
      for (auto& [rank, client] : *ranked) rank = RankOf(engine, *client, order);
      std::nth_element(ranked->begin(), end, ranked->end(), std::greater());
      for (auto one = ranked->begin(); one != end; ++one) chosen.insert(one->second);
    }
  }
  admin::ClientReport report{.total = clients.size(), .links = links.size()};
  for (Client* const client : chosen) report.rows.push_back(LoadOfClient(engine, *client));
  return report;
}

}  // namespace slotmesh::node
