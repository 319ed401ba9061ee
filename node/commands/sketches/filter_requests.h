// The steps that the handlers of Bloom and cuckoo filters share.
//
// Settings and free memory differ between copies. So the journal gets a filter's creation with all
// its parameters, and a request only up to the last item that was added. Engine thread only.
#ifndef SLOTMESH_NODE_COMMANDS_SKETCHES_FILTER_REQUESTS_H_
#define SLOTMESH_NODE_COMMANDS_SKETCHES_FILTER_REQUESTS_H_

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "node/commands/sketches/sketch_requests.h"
#include "node/sketches/layered_filter.h"

namespace slotmesh::node {

inline constexpr std::string_view kFilterNotFound = "ERR not found";
inline constexpr std::string_view kFilterExists = "ERR item exists";
inline constexpr std::string_view kUnknownFilterOption = "-Unknown argument received";
inline constexpr std::string_view kBadFilterCapacity = "-Bad capacity";
inline constexpr int64_t kFilterCapacityMax = 1 << 30;

// Calls `each` with the hash of each item, until it returns false. The cache misses of several
// items overlap.
template <typename Filter>
void ForEachHash(const Filter& filter, Args items, auto each) {
  constexpr size_t kAhead = 16;
  std::array<typename Filter::Hash, kAhead> hashes;
  while (!items.empty()) {
    const size_t count = std::min(kAhead, items.size());
    for (size_t i = 0; i < count; ++i) {
      hashes[i] = filter.HashOf(items[i]);
      filter.PrefetchFor(hashes[i]);
    }
    for (size_t i = 0; i < count; ++i) {
      if (!each(hashes[i])) return;
    }
    items.remove_prefix(count);
  }
}

// Returns null, without a reply, if the request's key is absent or has another type.
template <typename Filter>
const Filter* FilterIfAny(CommandContext& ctx) {
  const Entry* entry = FindForReading(ctx, ctx.Key(1), ClientLookup(ctx));
  if (entry == nullptr || !Holds<Filter>(*entry)) return nullptr;
  return static_cast<const Filter*>(entry->object());
}

template <typename Filter>
void ReplyContains(CommandContext& ctx, std::string_view item) {
  const auto* filter = FilterIfAny<Filter>(ctx);
  ctx.reply().Bool(filter != nullptr && filter->Contains(filter->HashOf(item)));
}

template <typename Filter>
void ReplyContainsEach(CommandContext& ctx, Args items) {
  const auto* filter = FilterIfAny<Filter>(ctx);
  ctx.reply().Array(items.size());
  if (filter == nullptr) {
    for (size_t i = 0; i < items.size(); ++i) ctx.reply().Bool(false);
    return;
  }
  ForEachHash(*filter, items, [&](auto hash) {
    ctx.reply().Bool(filter->Contains(hash));
    return true;
  });
}

// A request that adds the items at its end.
struct FilterInsertion {
  size_t first_item = 2;
  bool may_create = true;
  bool replies_array = true;
};

// Returns null after an error reply. `create` stores a new filter, or replies and returns false.
template <typename Filter>
Filter* FindOrCreateFilter(CommandContext& ctx, const HashedKey& key,
                           const FilterInsertion& insertion, auto create) {
  EntryRef ref;
  Filter* filter = nullptr;
  if (!FindObjectToWrite(ctx, key, &ref, &filter) || filter != nullptr) return filter;
  if (insertion.may_create && !create()) return nullptr;
  return SketchToWrite<Filter>(ctx, key, kFilterNotFound);
}

// Adds the items with the method `add`, and grows the filter as needed. `answer` replies for one
// item, and returns false if it replied with an error. An error is the last element of the array.
template <typename Filter>
void InsertItems(CommandContext& ctx, Args args, const HashedKey& key,
                 const FilterInsertion& insertion, Filter& filter,
                 FilterAdd (Filter::*add)(typename Filter::Hash),
                 bool (*answer)(CommandContext&, FilterAdd)) {
  std::optional<Reply::Deferred> array;
  if (insertion.replies_array) array = ctx.reply().DeferArray();
  size_t answered = 0;
  size_t journaled = 0;
  ForEachHash(filter, args.subspan(insertion.first_item), [&](auto hash) {
    ++answered;
    FilterAdd outcome = (filter.*add)(hash);
    if (outcome == FilterAdd::kFull && filter.scales()) {
      if (!SucceededOrReply(ctx, filter.Grow(AdmitFor(ctx)))) return false;
      outcome = (filter.*add)(hash);
    }
    if (outcome == FilterAdd::kAdded) journaled = answered;
    return answer(ctx, outcome);
  });
  if (array) ctx.reply().Finish(*array, answered);
  if (journaled == 0) return;
  SketchChanged(ctx, key);
  ctx.Effect(args.first(insertion.first_item + journaled),
             ctx.keyspace().cluster() ? key.slot : kNoSlot);
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_SKETCHES_FILTER_REQUESTS_H_
