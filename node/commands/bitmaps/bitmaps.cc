// Single bits, and many at once: SETBIT, GETBIT, BITCOUNT, BITPOS, BITOP.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>

#include "absl/container/inlined_vector.h"
#include "node/commands/bitmaps/bitmaps_handlers.h"
#include "node/commands/common/lookup.h"
#include "node/data/bits.h"
#include "node/data/size_class.h"
#include "node/resp/string_buffer.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kBitMustBe = "ERR The bit argument must be 1 or 0.";
constexpr std::string_view kNotTakesOne = "ERR BITOP NOT must be called with a single source key.";

// The range of BITCOUNT and BITPOS, as written.
struct BitRange {
  int64_t start = 0;
  int64_t end = -1;
  bool has_end = false;
  bool in_bits = false;
};

// Words from `at` on: [start [end [BYTE | BIT]]]. False, with the error replied, if malformed.
bool ParseRange(CommandContext& ctx, Args args, size_t at, BitRange* range) {
  if (args.size() > at + 3) {
    ctx.reply().Error(errors::kSyntax);
    return false;
  }
  if (args.size() <= at) return true;
  const std::optional<int64_t> start = IntegerOrReply(ctx, args[at]);
  if (!start) return false;
  range->start = *start;
  if (args.size() == at + 3) {
    range->in_bits = EqualsIgnoreCase(args[at + 2], "BIT");
    if (!range->in_bits && !EqualsIgnoreCase(args[at + 2], "BYTE")) {
      ctx.reply().Error(errors::kSyntax);
      return false;
    }
  }
  if (args.size() < at + 2) return true;
  const std::optional<int64_t> end = IntegerOrReply(ctx, args[at + 1]);
  if (!end) return false;
  range->end = *end;
  range->has_end = true;
  return true;
}

struct Bits {
  uint64_t first;
  uint64_t last;
};

// The bits of a string of `size` bytes that are meant; nothing if there are none.
std::optional<Bits> Resolve(const BitRange& range, size_t size) {
  const auto total = static_cast<int64_t>(range.in_bits ? size * 8 : size);
  const auto from_end = [total](int64_t at) {
    return at < 0 ? std::max<int64_t>(0, at + total) : at;
  };
  const int64_t start = from_end(range.start);
  const int64_t end = std::min(from_end(range.end), total - 1);
  if (start > end) return std::nullopt;
  const auto first = static_cast<uint64_t>(start);
  const auto last = static_cast<uint64_t>(end);
  if (range.in_bits) return Bits{first, last};
  return Bits{first * 8, last * 8 + 7};
}

struct BitOperationName {
  std::string_view name;
  BitOperation operation;
};

const BitOperationName* FindOperation(std::string_view word) {
  static constexpr BitOperationName kNames[] = {
      {"AND", BitOperation::kAnd},     {"OR", BitOperation::kOr},
      {"XOR", BitOperation::kXor},     {"NOT", BitOperation::kNot},
      {"DIFF", BitOperation::kDiff},   {"DIFF1", BitOperation::kDiff1},
      {"ANDOR", BitOperation::kAndOr}, {"ONE", BitOperation::kOne},
  };
  for (const BitOperationName& name : kNames) {
    if (EqualsIgnoreCase(word, name.name)) return &name;
  }
  return nullptr;
}

// Whether it sets the first source against the others.
bool NeedsOthers(BitOperation operation) {
  return operation == BitOperation::kDiff || operation == BitOperation::kDiff1 ||
         operation == BitOperation::kAndOr;
}

// Of version 8.2: not every copy may know it.
bool IsNewer(BitOperation operation) {
  return NeedsOthers(operation) || operation == BitOperation::kOne;
}

// A buffer of `size` bytes that are not initialised. Like the buffers that an Entry allocates, it
// includes the room that the allocator adds.
StringBuffer::Reference NewResultBuffer(size_t size) {
  StringBuffer::Reference buffer =
      StringBuffer::New(RoundToSizeClass(sizeof(StringBuffer) + size) - sizeof(StringBuffer));
  buffer->set_length(size);
  return buffer;
}

}  // namespace

std::optional<uint64_t> BitOffset(CommandContext& ctx, std::string_view word, int field_bits) {
  const bool in_fields = field_bits > 0 && !word.empty() && word[0] == '#';
  const std::optional<int64_t> number = ParseInt64(in_fields ? word.substr(1) : word);
  int64_t offset = 0;
  const auto limit = static_cast<uint64_t>(ctx.engine().config.proto_max_bulk_len);
  if (!number || *number < 0 ||
      __builtin_mul_overflow(*number, in_fields ? field_bits : 1, &offset) ||
      (!IsFromAnotherCopy(ctx.origin()) && static_cast<uint64_t>(offset) / 8 >= limit)) {
    ctx.reply().Error(errors::kBitOffset);
    return std::nullopt;
  }
  return static_cast<uint64_t>(offset);
}

char* BytesUpToBit(CommandContext& ctx, EntryRef& ref, const HashedKey& key, uint64_t last,
                   bool* grown) {
  const size_t size = last / 8 + 1;
  *grown = !ref || ref->string_length() < size;
  if (!*grown) return ctx.db().MutableString(ref);
  if (!ref) PutString(ctx, ref, key, "", {});
  return ctx.db().ResizeString(ref, key, size);
}

// SETBIT key offset value: the bit that was there.
void SetBit(CommandContext& ctx, Args args) {
  const std::optional<uint64_t> at = BitOffset(ctx, args[2], 0);
  if (!at) return;
  const std::optional<int64_t> value = IntegerOrReply(ctx, args[3], errors::kBitValue);
  if (!value) return;
  if (*value != 0 && *value != 1) return ctx.reply().Error(errors::kBitValue);
  const HashedKey key = ctx.Key(1);
  EntryRef ref;
  if (!FindStringToWrite(ctx, key, &ref)) return;
  bool grown = false;
  char* bytes = BytesUpToBit(ctx, ref, key, *at, &grown);
  const uint64_t old = LoadBits({bytes, *at / 8 + 1}, *at, 1);
  StoreBits(bytes, *at, 1, static_cast<uint64_t>(*value));
  if (grown || static_cast<int64_t>(old) != *value) {
    ctx.db().SignalModified(key);
    ctx.MarkChanged();
    ctx.Notify(kNotifyString, "setbit", key.bytes);
  }
  ctx.reply().Integer(static_cast<int64_t>(old));
}

void GetBit(CommandContext& ctx, Args args) {
  const std::optional<uint64_t> at = BitOffset(ctx, args[2], 0);
  if (!at) return;
  const Entry* entry = nullptr;
  if (!FindString(ctx, ctx.Key(1), &entry)) return;
  IntText scratch;
  ctx.reply().Integer(entry != nullptr && BitAt(entry->string_bytes(scratch), *at) ? 1 : 0);
}

// BITCOUNT key [start [end [BYTE | BIT]]]
void BitCount(CommandContext& ctx, Args args) {
  BitRange range;
  if (!ParseRange(ctx, args, 2, &range)) return;
  const Entry* entry = nullptr;
  if (!FindString(ctx, ctx.Key(1), &entry)) return;
  if (entry == nullptr) return ctx.reply().Integer(0);
  IntText scratch;
  const std::string_view bytes = entry->string_bytes(scratch);
  if (range.start < 0 && range.end < 0 && range.start > range.end) return ctx.reply().Integer(0);
  const std::optional<Bits> bits = Resolve(range, bytes.size());
  ctx.reply().Integer(bits ? static_cast<int64_t>(CountBits(bytes, bits->first, bits->last)) : 0);
}

// BITPOS key bit [start [end [BYTE | BIT]]]: without an end, the string goes on with zeros.
void BitPos(CommandContext& ctx, Args args) {
  const std::optional<int64_t> value = IntegerOrReply(ctx, args[2]);
  if (!value) return;
  if (*value != 0 && *value != 1) return ctx.reply().Error(kBitMustBe);
  BitRange range;
  if (!ParseRange(ctx, args, 3, &range)) return;
  const Entry* entry = nullptr;
  if (!FindString(ctx, ctx.Key(1), &entry)) return;
  if (entry == nullptr) return ctx.reply().Integer(*value == 1 ? -1 : 0);
  IntText scratch;
  const std::string_view bytes = entry->string_bytes(scratch);
  const std::optional<Bits> bits = Resolve(range, bytes.size());
  if (!bits) return ctx.reply().Integer(-1);
  const std::optional<uint64_t> found = FindBit(bytes, *value == 1, bits->first, bits->last);
  if (found) return ctx.reply().Integer(static_cast<int64_t>(*found));
  const bool goes_on = *value == 0 && !range.has_end;
  ctx.reply().Integer(goes_on ? static_cast<int64_t>(bytes.size() * 8) : -1);
}

// BITOP operation destination key [key ...]: the length of the result.
void BitOp(CommandContext& ctx, Args args) {
  const BitOperationName* const chosen = FindOperation(args[1]);
  if (chosen == nullptr) return ctx.reply().Error(errors::kSyntax);
  const size_t count = args.size() - 3;
  if (chosen->operation == BitOperation::kNot && count != 1) {
    return ctx.reply().Error(kNotTakesOne);
  }
  if (NeedsOthers(chosen->operation) && count == 1) {
    return ctx.reply().Error(
        StrCat("ERR BITOP ", chosen->name, " must be called with at least two source keys."));
  }
  constexpr size_t kUsualSources = 4;
  absl::InlinedVector<std::string_view, kUsualSources> sources(count);
  absl::InlinedVector<IntText, kUsualSources> scratch(count);
  size_t size = 0;
  for (size_t i = 0; i < count; ++i) {
    const Entry* entry = nullptr;
    if (!FindString(ctx, ctx.Key(i + 3), &entry)) return;
    if (entry != nullptr) sources[i] = entry->string_bytes(scratch[i]);
    size = std::max(size, sources[i].size());
  }
  // The key shares the buffer of a long result, which saves a copy.
  char embedded[kEmbeddedValueMax];
  const StringBuffer::Reference buffer = size > sizeof(embedded) ? NewResultBuffer(size) : nullptr;
  char* const bytes = buffer ? buffer->bytes() : embedded;
  CombineBits(chosen->operation, sources, {bytes, size});
  const std::string_view result(bytes, size);
  const HashedKey key = ctx.Key(2);
  if (!result.empty()) {
    ctx.db().SetString(key, result, {.source = buffer.get()}, ctx.now_ms());
    ctx.MarkChanged();
    ctx.Notify(kNotifyString, "set", key.bytes);
  } else if (ctx.db().Delete(key, ctx.now_ms())) {
    ctx.MarkChanged();
    ctx.Notify(kNotifyGeneric, "del", key.bytes);
  }
  if (ctx.changes() > 0 && IsNewer(chosen->operation) && ctx.wants_effects()) {
    result.empty() ? ctx.Effect({"DEL", key.bytes}) : ctx.Effect({"SET", key.bytes, result});
  }
  ctx.reply().Integer(static_cast<int64_t>(result.size()));
}

}  // namespace slotmesh::node
