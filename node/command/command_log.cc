#include "node/command/command_log.h"

#include <string_view>
#include <vector>

#include "node/stats/time_units.h"

namespace slotmesh::node {

void AddToCommandLog(const Engine& engine, SlowLog& log, const LoggedCommand& logged,
                     int64_t amount) {
  if (Has(logged.command.flags(), Flag::kSkipCommandLog)) return;
  std::vector<std::string_view> words(logged.args.begin(), logged.args.end());
  for (size_t i = 0; i < words.size(); ++i) {
    if (logged.is_redacted(i)) words[i] = "(redacted)";
  }
  const Client& client = logged.client;
  log.Add(words, amount, engine.now_ms / kMillisPerSecond, client.address, client.name);
}

}  // namespace slotmesh::node
