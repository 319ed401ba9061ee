#include "node/command/request_place.h"

#include <algorithm>

namespace slotmesh::node {
namespace {

CommandPlace DeclaredPlace(const Command& command) {
  const CommandPlace own = command.spec().place;
  if (own != CommandPlace::kByData || command.parent() == nullptr) return own;
  return command.parent()->spec().place;
}

// A script or a module may use any key, whatever its row declares.
bool UsesData(const Command& command) {
  const Flag flags = command.flags();
  if (Has(flags, Flag::kShardPubSub)) return false;
  return command.has_keys() || Has(flags, Flag::kWrite | Flag::kReadOnly | Flag::kModule) ||
         command.spec().request_flags != nullptr;
}

}  // namespace

CommandPlace PlaceOf(const Command& command) {
  const CommandPlace declared = DeclaredPlace(command);
  if (declared == CommandPlace::kOnlyOnSinglePort) return CommandPlace::kHere;
  if (declared != CommandPlace::kByData) return declared;
  return UsesData(command) ? CommandPlace::kOwner : CommandPlace::kHere;
}

bool ConcernsConnection(const Command& command) {
  const bool subscribes =
      Has(command.flags(), Flag::kPubSub) && Has(command.flags(), Flag::kWhileSubscribed);
  return subscribes || DeclaredPlace(command) == CommandPlace::kHere;
}

bool IsForOwner(const Client& client, const Command& command) {
  if (!Has(command.flags(), Flag::kRunsTransaction)) {
    return PlaceOf(command) == CommandPlace::kOwner;
  }
  const Transaction& transaction = client.transaction;
  if (!transaction.active || transaction.poisoned) return false;
  return client.single.watches_at_owner || client.watching ||
         std::any_of(transaction.queued.begin(), transaction.queued.end(),
                     [](const QueuedCommand& queued) {
                       return PlaceOf(*queued.command) == CommandPlace::kOwner ||
                              queued.command->spec().databases.selects;
                     });
}

}  // namespace slotmesh::node
