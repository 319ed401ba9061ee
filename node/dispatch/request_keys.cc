#include "node/dispatch/request_keys.h"

#include <algorithm>

#include "node/dispatch/any_command.h"
#include "slots/hash_slot.h"

namespace slotmesh::node {
namespace {

// Empty if the arguments are malformed. The handler reports that.
[[gnu::noinline]] slots::KeyRefs KeysOf(const Command& command, Args args) {
  slots::KeyRefs keys;
  if (!command.FindKeys(args, &keys)) keys.clear();
  return keys;
}

}  // namespace

[[gnu::noinline]] slots::KeySlots SlotsOfAllKeys(const Request& r) {
  slots::KeySlots slots;
  const auto add = [&slots](const Command& command, Args args) {
    if (const size_t word = command.first_key(args); word != 0 && command.single_key() != 0) {
      return slots.Add(slots::HashSlot(args[word]));
    }
    for (const slots::KeyRef& key : KeysOf(command, args)) {
      slots.Add(slots::HashSlot(args[key.word]));
    }
  };
  const Transaction& transaction = r.client.transaction;
  if (Has(r.command->flags(), Flag::kRunsTransaction) && transaction.active) {
    for (const QueuedCommand& queued : transaction.queued) add(*queued.command, queued.args.view());
  }
  if (r.command->has_keys()) add(*r.command, r.args);
  return slots;
}

[[gnu::noinline]] bool ChangesKey(const Request& r,
                                  absl::FunctionRef<bool(std::string_view)> matches) {
  return AnyCommand(r, [&](const Command& command, Args args) {
    const Flag flags = command.flags();
    // Many modules write in commands that declare no flag.
    const bool module_may_write = Has(flags, Flag::kModule) && !Has(flags, Flag::kReadOnly);
    if (!(Has(flags, kHasEffects) || module_may_write) || Has(flags, Flag::kShardPubSub))
      return false;
    if (command.changes_all_keys()) return true;
    if (!command.has_keys()) return false;
    const slots::KeyRefs keys = KeysOf(command, args);
    return std::any_of(keys.begin(), keys.end(),
                       [&](const slots::KeyRef& key) { return matches(args[key.word]); });
  });
}

}  // namespace slotmesh::node
