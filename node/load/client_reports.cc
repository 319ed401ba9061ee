#include "node/load/client_reports.h"

#include <algorithm>
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "admin/load/client_line.h"
#include "node/commands/connection/client_line.h"
#include "node/engine/client_limit.h"

namespace slotmesh::node {
namespace {

int64_t RankOf(const Engine& engine, Client& client, ClientOrder order) {
  switch (order) {
    case ClientOrder::kMemory:
      if (client.host() != nullptr) client.host()->MeasureBuffers(client);
      return static_cast<int64_t>(ClientMemory(client, engine.watches.CountOf(client)));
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
  const auto cut = [](const std::string& text) {
    return text.substr(0, admin::kReportedTextBytesMax);
  };
  admin::SlowReport report{.total = engine.slow_log.entries().size()};
  for (const SlowLog::Entry& entry : engine.slow_log.entries()) {
    if (report.rows.size() == count) break;
    admin::SlowCommand& row = report.rows.emplace_back(
        admin::SlowCommand{.unix_seconds = static_cast<uint64_t>(entry.unix_seconds),
                           .micros = static_cast<uint64_t>(entry.amount),
                           .client = cut(entry.client_address),
                           .client_name = cut(entry.client_name)});
    for (size_t i = 0; i < std::min(entry.words.size(), SlowLog::EntrySize().words); ++i)
      row.words.push_back(cut(entry.words[i]));
  }
  return report;
}

admin::ClientReport ReportClients(const Engine& engine, const ClientTable& clients,
                                  absl::Span<const ClientOrder> orders, size_t count) {
  std::set<Client*> chosen;
  std::vector<std::pair<int64_t, Client*>> ranked;
  for (const ClientOrder order : orders) {
    ranked.clear();
    clients.ForEach(
        [&](Client& client) { ranked.emplace_back(RankOf(engine, client, order), &client); });
    const auto end = ranked.begin() + static_cast<ptrdiff_t>(std::min(count, ranked.size()));
    std::nth_element(ranked.begin(), end, ranked.end(), std::greater());
    for (auto one = ranked.begin(); one != end; ++one) chosen.insert(one->second);
  }
  admin::ClientReport report{.total = clients.size()};
  for (Client* const client : chosen) {
    report.rows.push_back(admin::ParseClientLine(
        ClientLine(*client, engine.watches.CountOf(*client), engine.now_ms)));
  }
  return report;
}

}  // namespace slotmesh::node
