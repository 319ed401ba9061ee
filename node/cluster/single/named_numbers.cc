#include "node/cluster/single/named_numbers.h"

#include <algorithm>
#include <optional>

#include "node/engine/request_place.h"
#include "node/engine/single_port.h"

namespace slotmesh::node {

bool NeedsDatabase(const Request& request) {
  const Client& client = request.client;
  const auto needs = [&client](const Command& command, Args args) {
    if (command.spec().databases.first != 0) return true;
    if (PlaceOf(command) != CommandPlace::kOwner) return false;
    const Flag flags = FlagsOf(client, command, args);
    return !Has(flags, Flag::kReadOnly) ||
           Has(flags, Flag::kWrite | Flag::kModule | Flag::kMayReplicate);
  };
  if (!Has(request.command->flags(), Flag::kRunsTransaction)) {
    return needs(*request.command, request.args);
  }
  return client.watching || client.single.watches_at_owner ||
         std::ranges::any_of(client.transaction.queued, [&needs](const QueuedCommand& queued) {
           return needs(*queued.command, queued.args.view());
         });
}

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
