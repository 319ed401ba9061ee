#include "node/dispatch/hot_key_costs.h"

#include <string_view>
#include <vector>

#include "absl/random/uniform_int_distribution.h"
#include "node/resp/request_text.h"
#include "node/stats/hot_keys.h"
#include "slots/hash_slot.h"
#include "slots/key_spec.h"

namespace slotmesh::node {

std::vector<std::string_view> KeyNamesOf(const Command& command, Args args) {
  slots::KeyRefs refs;
  (void)command.FindKeys(args, &refs);
  std::vector<std::string_view> keys;
  for (const slots::KeyRef& ref : refs) {
    if (!Has(ref.flags, slots::KeyFlag::kNotKey)) keys.push_back(args[ref.word]);
  }
  return keys;
}

void AddHotKeyCosts(CommandContext& ctx, Args args, uint64_t ticks, uint64_t reply_bytes) {
  // A script counts as a whole, a transaction by its commands.
  const bool is_own =
      ctx.origin() == RequestOrigin::kClient || ctx.origin() == RequestOrigin::kExec;
  if (!is_own || Has(ctx.command().flags(), Flag::kRunsTransaction)) return;
  Engine& engine = ctx.engine();
  if (engine.hot_keys->IsOver(ctx.now_ms())) {
    engine.hot_keys->End(ctx.now_ms());
    engine.hot_keys = nullptr;
    return;
  }
  const std::vector<std::string_view> keys = KeyNamesOf(ctx.command(), args);
  if (keys.empty()) return;
  const bool has_hash_slot = ctx.keyspace().cluster() && !ctx.db().whole();
  const int slot = has_hash_slot ? slots::HashSlot(keys[0]) : kNoSlot;
  const int64_t ratio = engine.hot_keys->options().sample_ratio;
  const bool sampled =
      ratio == 1 || absl::uniform_int_distribution<int64_t>(1, ratio)(engine.random) == 1;
  engine.hot_keys->Add({ticks, RequestLength(args) + reply_bytes}, slot, keys, sampled);
}

}  // namespace slotmesh::node
