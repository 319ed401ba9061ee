#include "node/commands/common/scan_request.h"

#include <algorithm>
#include <charconv>

#include "node/commands/common/lookup.h"
#include "node/data/hash.h"
#include "node/resp/glob.h"
#include "node/types/module_form.h"
#include "node/types/value_type.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// A cursor as strtoul reads it, which is what clients may rely on: a sign and leading zeros are
// taken, an empty word is 0.
std::optional<uint64_t> ParseCursor(std::string_view word) {
  bool negative = false;
  if (!word.empty() && (word[0] == '+' || word[0] == '-')) {
    negative = word[0] == '-';
    word.remove_prefix(1);
    if (word.empty()) return std::nullopt;
  }
  uint64_t cursor = 0;
  const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), cursor);
  if (error == std::errc::result_out_of_range || end != word.data() + word.size()) {
    return std::nullopt;
  }
  return negative ? -cursor : cursor;
}

// The tag fills the low bits, so cursors stay small enough for Lua to print them in full.
constexpr int kSeedTagBits = 20;
constexpr uint64_t kSeedTagMask = (1 << kSeedTagBits) - 1;

// Absent if cursors have no tag. With the directive hash-seed, all nodes have one order.
std::optional<uint64_t> SeedTag(CommandContext& ctx) {
  if (!ctx.db().whole() || !ctx.engine().config.hash_seed.empty()) return std::nullopt;
  return HashBytes("cursor", ctx.keyspace().hash_seed()) & kSeedTagMask;
}

// "module" and "extension" name no type, because each type of these kinds has its own name.
bool IsTypeName(std::string_view word, const TypeSettings& settings) {
  const auto has_name = [&](const ValueKindRow& kind) {
    return kind.module_key_type != ModuleKeyType::kModule && EqualsIgnoreCase(word, kind.name);
  };
  return std::ranges::any_of(kValueKinds, has_name) || IsModuleFormName(word, settings);
}

// SLOT n of CLUSTERSCAN.
bool ParseSlot(CommandContext& ctx, std::string_view word, ScanRequest* request) {
  if (request->slot) return Refuse(ctx, "ERR SLOT option can only be specified once");
  const std::optional<int64_t> slot = ParseInt64(word);
  if (!slot || *slot < 0 || *slot >= slots::kSlotCount) {
    return Refuse(ctx, "ERR Invalid or out of range slot");
  }
  request->slot = static_cast<slots::Slot>(*slot);
  return true;
}

}  // namespace

bool ScanRequest::Matches(std::string_view text) const {
  return !pattern || GlobMatches(*pattern, text);
}

std::optional<uint64_t> CursorOrReply(CommandContext& ctx, std::string_view word) {
  const std::optional<uint64_t> cursor = ParseCursor(word);
  if (!cursor) ctx.reply().Error(errors::kInvalidCursor);
  const std::optional<uint64_t> tag = SeedTag(ctx);
  if (!cursor || !tag) return cursor;
  return (*cursor & kSeedTagMask) == *tag ? *cursor >> kSeedTagBits : 0;
}

std::string CursorText(CommandContext& ctx, uint64_t position) {
  const std::optional<uint64_t> tag = SeedTag(ctx);
  return StrCat(tag && position != 0 ? position << kSeedTagBits | *tag : position);
}

bool ParseScanOptions(CommandContext& ctx, Args options, ScanTarget target, ScanRequest* request) {
  const bool has_keys = target == ScanTarget::kKeys || target == ScanTarget::kClusterKeys;
  for (size_t i = 0; i < options.size(); ++i) {
    const std::string_view word = options[i];
    if (EqualsIgnoreCase(word, "NOVALUES")) {
      if (target != ScanTarget::kHash) {
        return Refuse(ctx, "ERR NOVALUES option can only be used in HSCAN");
      }
      request->no_values = true;
      continue;
    }
    if (EqualsIgnoreCase(word, "NOSCORES")) {
      if (target != ScanTarget::kSortedSet) {
        return Refuse(ctx, "ERR NOSCORES option can only be used in ZSCAN");
      }
      request->no_values = true;
      continue;
    }
    if (++i == options.size()) return Refuse(ctx);
    if (EqualsIgnoreCase(word, "COUNT")) {
      const std::optional<int64_t> count = IntegerOrReply(ctx, options[i]);
      if (!count) return false;
      if (*count < 1) return Refuse(ctx);
      request->count = *count;
    } else if (EqualsIgnoreCase(word, "MATCH")) {
      request->pattern = options[i];
      if (options[i] == "*") request->pattern.reset();
    } else if (EqualsIgnoreCase(word, "TYPE") && has_keys) {
      if (!IsTypeName(options[i], ctx.engine().type_settings)) {
        return Refuse(ctx, StrCat("ERR unknown type name '", options[i], "'"));
      }
      request->type = options[i];
    } else if (EqualsIgnoreCase(word, "SLOT") && target == ScanTarget::kClusterKeys) {
      if (!ParseSlot(ctx, options[i], request)) return false;
    } else {
      return Refuse(ctx);
    }
  }
  return true;
}

}  // namespace slotmesh::node
