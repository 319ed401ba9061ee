#include "node/cluster/single/named_numbers.h"

#include <optional>

#include "node/command/single_port.h"

namespace slotmesh::node {

std::vector<int> NamedNumbers(const Request& request) {
  std::vector<int> numbers;
  const auto add = [&](const Command& command, Args args) {
    const DatabaseSpec& spec = command.spec().databases;
    for (size_t word = spec.first; spec.first != 0 && word < args.size(); ++word) {
      const std::optional<int> named = spec.NamedBy(args, word, INT32_MAX);
      if (named.has_value() && request.engine.single_port->IsValidNumber(request.client, *named)) {
        numbers.push_back(*named);
      }
    }
  };
  add(*request.command, request.args);
  if (Has(request.command->flags(), Flag::kRunsTransaction)) {
    for (const QueuedCommand& queued : request.client.transaction.queued) {
      add(*queued.command, queued.args.view());
    }
  }
  return numbers;
}

}  // namespace slotmesh::node
