// PFADD, PFCOUNT and PFMERGE. HyperLogLogs are strings: what they are made of stands in
// data/hyperloglog.h.
#include "node/commands/hyperloglog/hyperloglog.h"

#include <cstring>
#include <optional>
#include <string>
#include <string_view>

#include "absl/container/inlined_vector.h"
#include "node/commands/common/lookup.h"
#include "node/commands/hyperloglog/hyperloglog_handlers.h"
#include "node/data/hyperloglog.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kNotHll = "WRONGTYPE Key is not a valid HyperLogLog string value.";

// Adds to a dense one, in place: nothing is written where nothing changes.
bool AddToDense(CommandContext& ctx, EntryRef& ref, const HashedKey& key, std::string_view bytes,
                Args elements) {
  char* writable = nullptr;
  for (const std::string_view element : elements) {
    const HllRegister to = HllRegisterOf(element);
    if (DenseHllRegister(bytes, to.index) >= to.value) continue;
    if (writable == nullptr) {
      writable = ctx.db().ResizeString(ref, key, kHllDenseSize);
      bytes = {writable, kHllDenseSize};
    }
    RaiseDenseHll(writable, to);
  }
  return writable != nullptr;
}

// The same for a sparse one (which may become dense) or an absent one. Nothing if it is corrupt.
std::optional<bool> AddToSparse(CommandContext& ctx, EntryRef& ref, const HashedKey& key,
                                std::string_view bytes, Args elements) {
  if (ref && elements.size() > 1 && SparseHllHasAll(bytes, elements)) return false;
  bool changed = !ref;
  std::string changed_bytes = ref ? std::string(bytes) : EmptyHll();
  const size_t sparse_max = ctx.engine().config.hll_sparse_max_bytes;
  for (const std::string_view element : elements) {
    switch (RaiseHll(&changed_bytes, HllRegisterOf(element), sparse_max)) {
      case HllChange::kNone:
        break;
      case HllChange::kRaised:
        changed = true;
        break;
      case HllChange::kCorrupt:
        return std::nullopt;
    }
  }
  if (!changed) return false;
  DropHllCount(changed_bytes.data());
  PutHll(ctx, ref, key, changed_bytes);
  return true;
}

// Merges the HyperLogLog under word `at`, if there is one. False with the error replied.
bool MergeKey(CommandContext& ctx, size_t at, HllRegisters* registers, bool* dense) {
  const Entry* entry = FindForReading(ctx, ctx.Key(at), ClientLookup(ctx));
  if (entry == nullptr) return true;
  IntText scratch;
  const std::optional<std::string_view> bytes = HllBytes(ctx, *entry, scratch);
  if (!bytes) return false;
  *dense = *dense || IsHllDense(*bytes);
  if (MergeHll(*bytes, registers)) return true;
  ctx.reply().Error(kCorruptHll);
  return false;
}

// False on a replica of a cluster, without a lease, and behind a fence. PFCOUNT only reads there.
bool MayStoreCount(CommandContext& ctx, const HashedKey& key) {
  ShardRole& role = *ctx.engine().role;
  if (!role.in_cluster() || IsReplayed(ctx.origin())) return true;
  const int slot = ctx.db().whole() ? ctx.client().database : key.slot;
  return role.MayAcknowledge() && role.MayChange(static_cast<slots::Slot>(slot));
}

// PFCOUNT of one key: keeps what was counted in the value.
void CountOne(CommandContext& ctx) {
  const HashedKey key = ctx.Key(1);
  const Entry* entry = FindForReading(ctx, key, ClientLookup(ctx));
  if (entry == nullptr) return ctx.reply().Integer(0);
  IntText scratch;
  const std::optional<std::string_view> bytes = HllBytes(ctx, *entry, scratch);
  if (!bytes) return;
  const std::optional<uint64_t> cached = CachedHllCount(*bytes);
  if (cached) return ctx.reply().Integer(static_cast<int64_t>(*cached));
  const std::optional<uint64_t> count = CountHll(*bytes);
  if (!count) return ctx.reply().Error(kCorruptHll);
  ctx.reply().Integer(static_cast<int64_t>(*count));
  if (!MayStoreCount(ctx, key)) return;
  EntryRef ref = ctx.db().FindWrite(key, ctx.now_ms());
  if (!ref) return;
  CacheHllCount(ctx.db().ResizeString(ref, key, ref->string_length()), *count);
  ctx.MarkChanged();
}

// Replaces the key's registers in place, and keeps its header.
void StoreDense(CommandContext& ctx, const HashedKey& key, const PackedHllRegisters& registers) {
  EntryRef ref = ctx.db().FindWrite(key, ctx.now_ms());
  const bool created = !ref;
  // A string that grows from empty gets no spare room.
  if (created) PutString(ctx, ref, key, "", {});
  char* const bytes = ctx.db().ResizeString(ref, key, kHllDenseSize);
  if (created) EmptyHll().copy(bytes, kHllHeaderSize);
  StoreDenseHll(registers, bytes);
}

// Raises the registers of a sparse or absent key. The key becomes dense if its runs do not fit.
void StoreSparse(CommandContext& ctx, const HashedKey& key, const HllRegisters& registers) {
  EntryRef ref = ctx.db().FindWrite(key, ctx.now_ms());
  IntText scratch;
  std::string merged = ref ? std::string(ref->string_bytes(scratch)) : EmptyHll();
  RaiseHllRegisters(&merged, registers, ctx.engine().config.hll_sparse_max_bytes);
  DropHllCount(merged.data());
  PutHll(ctx, ref, key, merged);
}

// PFMERGE in one pass. Returns false and does nothing unless there are keys, and all of them are
// dense and unexpired.
bool MergeDenseKeys(CommandContext& ctx, Args args) {
  absl::InlinedVector<std::string_view, 8> sources;
  for (size_t at = 1; at < args.size(); ++at) {
    const Entry* const entry = ctx.db().FindRaw(ctx.Key(at));
    if (entry == nullptr) continue;
    if (!entry->is_string() || entry->IsExpired(ctx.now_ms())) return false;
    IntText scratch;  // An integer is no HyperLogLog, so no source points here.
    const std::string_view bytes = entry->string_bytes(scratch);
    if (!IsHll(bytes) || !IsHllDense(bytes)) return false;
    sources.push_back(bytes);
  }
  if (sources.empty()) return false;
  const PackedHllRegisters registers = UniteDenseHlls(sources);
  // These lookups count hits and misses. They come last, because a module that is notified of a
  // miss may free a source.
  for (size_t at = 1; at < args.size(); ++at) FindForReading(ctx, ctx.Key(at), ClientLookup(ctx));
  StoreDense(ctx, ctx.Key(1), registers);
  return true;
}

// PFMERGE of any keys. Returns false after it has replied with an error.
bool MergeAnyKeys(CommandContext& ctx, Args args) {
  HllRegisters registers = {};
  bool dense = false;
  for (size_t at = 1; at < args.size(); ++at) {
    if (!MergeKey(ctx, at, &registers, &dense)) return false;
  }
  const HashedKey key = ctx.Key(1);
  dense ? StoreDense(ctx, key, PackHll(registers)) : StoreSparse(ctx, key, registers);
  return true;
}

}  // namespace

std::optional<std::string_view> HllBytes(CommandContext& ctx, const Entry& entry,
                                         IntText& scratch) {
  if (!entry.is_string()) {
    ctx.reply().Error(errors::kWrongType);
    return std::nullopt;
  }
  const std::string_view bytes = entry.string_bytes(scratch);
  if (IsHll(bytes)) return bytes;
  ctx.reply().Error(kNotHll);
  return std::nullopt;
}

void PutHll(CommandContext& ctx, EntryRef& ref, const HashedKey& key, std::string_view bytes) {
  if (!ref) PutString(ctx, ref, key, "", {});
  std::memcpy(ctx.db().ResizeString(ref, key, bytes.size()), bytes.data(), bytes.size());
}

// PFADD key [element ...]: 1 if the count may have changed.
void PfAdd(CommandContext& ctx, Args args) {
  const HashedKey key = ctx.Key(1);
  EntryRef ref = ctx.db().FindWrite(key, ctx.now_ms());
  std::string_view bytes;
  IntText scratch;
  if (ref) {
    const std::optional<std::string_view> found = HllBytes(ctx, *ref, scratch);
    if (!found) return;
    bytes = *found;
  }
  const Args elements = args.subspan(2);
  const std::optional<bool> changed = ref && IsHllDense(bytes)
                                          ? AddToDense(ctx, ref, key, bytes, elements)
                                          : AddToSparse(ctx, ref, key, bytes, elements);
  if (!changed) return ctx.reply().Error(kCorruptHll);
  if (*changed) {
    ctx.MarkChanged();
    ctx.Notify(kNotifyString, "pfadd", key.bytes);
  }
  ctx.reply().Integer(*changed ? 1 : 0);
}

// PFCOUNT key ...: about how many different elements all of them have together.
void PfCount(CommandContext& ctx, Args args) {
  if (args.size() == 2) return CountOne(ctx);
  HllRegisters registers = {};
  bool dense = false;
  for (size_t at = 1; at < args.size(); ++at) {
    if (!MergeKey(ctx, at, &registers, &dense)) return;
  }
  ctx.reply().Integer(static_cast<int64_t>(CountHll(registers)));
}

// PFMERGE destination [source ...]
void PfMerge(CommandContext& ctx, Args args) {
  if (!MergeDenseKeys(ctx, args) && !MergeAnyKeys(ctx, args)) return;
  ctx.MarkChanged();
  ctx.Notify(kNotifyString, "pfadd", args[1]);
  ctx.reply().Ok();
}

}  // namespace slotmesh::node
