// The steps that the handlers of all sketches share. A function that returns false or null has
// replied with an error. Engine thread only.
#ifndef SLOTMESH_NODE_COMMANDS_SKETCHES_SKETCH_REQUESTS_H_
#define SLOTMESH_NODE_COMMANDS_SKETCHES_SKETCH_REQUESTS_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "absl/container/inlined_vector.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/types/span.h"
#include "node/commands/common/allocation.h"
#include "node/commands/common/lookup.h"
#include "node/engine/command_context.h"

namespace slotmesh::node {

// Parsed arguments, which need no allocation in a usual request.
template <typename T>
using ParsedWords = absl::InlinedVector<T, 128>;

// The AdmitBytes of a request. It replies when it refuses.
inline auto AdmitFor(CommandContext& ctx) {
  return [&ctx](uint64_t bytes) { return AdmitAllocation(ctx, bytes); };
}

// Replies to an error of a sketch, unless AdmitFor has. InvalidArgument gets the text `invalid`.
bool SucceededOrReply(CommandContext& ctx, const absl::Status& status,
                      std::string_view invalid = errors::kSyntax);
std::string ArityError(CommandContext& ctx);

// The errors for a word that is no number, and for a number outside its range.
struct NumberErrors {
  std::string_view malformed;
  std::string_view out_of_range = malformed;
};
// REQUIRES: least >= 0.
bool ParseCount(CommandContext& ctx, std::string_view word, int64_t least, int64_t most,
                const NumberErrors& texts, uint64_t* count);
bool ParseReal(CommandContext& ctx, std::string_view word, bool (*in_range)(double),
               const NumberErrors& texts, double* real);
// True if the word is the keyword or a start of it, in any case.
bool Abbreviates(std::string_view word, std::string_view keyword);

struct ItemIncrement {
  std::string_view item;
  uint64_t increment;
};
// REQUIRES: an even number of words.
bool ParseIncrements(CommandContext& ctx, Args pairs, int64_t most, const NumberErrors& texts,
                     ParsedWords<ItemIncrement>* increments);

struct InfoField {
  std::string_view name;
  std::optional<uint64_t> value;
};
void ReplyInfoValue(Reply& reply, std::optional<uint64_t> value);
// Begins a map with these fields. The caller adds `further` pairs.
void ReplyInfo(Reply& reply, absl::Span<const InfoField> fields, size_t further = 0);

// Both reply `missing` if the key is absent.
template <typename T>
const T* SketchToRead(CommandContext& ctx, const HashedKey& key, std::string_view missing) {
  const T* sketch = nullptr;
  if (FindObject(ctx, key, &sketch) && sketch == nullptr) Refuse(ctx, missing);
  return sketch;
}
template <typename T>
T* SketchToWrite(CommandContext& ctx, const HashedKey& key, std::string_view missing) {
  EntryRef ref;
  T* sketch = nullptr;
  if (FindObjectToWrite(ctx, key, &ref, &sketch) && sketch == nullptr) Refuse(ctx, missing);
  return sketch;
}

// Replies `exists` if the key has any value.
bool KeyIsFree(CommandContext& ctx, const HashedKey& key, std::string_view exists);
// Replies `exists` if the key holds a T, and WRONGTYPE for any other value.
template <typename T>
bool KeyIsFreeFor(CommandContext& ctx, const HashedKey& key, std::string_view exists) {
  const EntryRef ref = ctx.db().FindWrite(key, ctx.now_ms());
  return !ref || Refuse(ctx, Holds<T>(*ref) ? exists : errors::kWrongType);
}

// Stores a new sketch, or replies as SucceededOrReply does. REQUIRES: the key is absent.
template <typename T>
bool StoreSketch(CommandContext& ctx, const HashedKey& key, absl::StatusOr<std::unique_ptr<T>> made,
                 std::string_view invalid = errors::kSyntax) {
  if (!SucceededOrReply(ctx, made.status(), invalid)) return false;
  InsertObject(ctx, key, made->release());
  ctx.MarkChanged();
  return true;
}

inline void SketchChanged(CommandContext& ctx, const HashedKey& key) {
  ctx.db().SignalModified(key);
  ctx.MarkChanged();
}

// Serves `COMMAND key item...` with the estimated count of each item.
template <typename T>
void ReplyCounts(CommandContext& ctx, Args args, std::string_view missing) {
  const T* sketch = SketchToRead<T>(ctx, ctx.Key(1), missing);
  if (sketch == nullptr) return;
  ctx.reply().Array(args.size() - 2);
  for (const std::string_view item : args.subspan(2)) ctx.reply().Integer(sketch->Count(item));
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_SKETCHES_SKETCH_REQUESTS_H_
