#include "node/commands/hashes/field_fate.h"

#include "node/commands/common/lookup.h"

namespace slotmesh::node {
namespace {

std::string_view EventOf(FieldFate fate) {
  switch (fate) {
    case FieldFate::kStay:
      break;
    case FieldFate::kExpire:
      return "hexpire";
    case FieldFate::kPersist:
      return "hpersist";
    case FieldFate::kExpired:
      return "hexpired";
    case FieldFate::kDelete:
      return "hdel";
  }
  return {};
}

void JournalFate(CommandContext& ctx, const HashedKey& key, FieldFate fate, UnixMillis when,
                 const std::vector<std::string_view>& fields) {
  const IntegerWord count(static_cast<int64_t>(fields.size()));
  const IntegerWord when_word(when);
  std::vector<std::string_view> effect;
  if (fate == FieldFate::kExpire) {
    effect = {"HPEXPIREAT", key.bytes, when_word, "FIELDS", count};
  } else if (fate == FieldFate::kPersist) {
    effect = {"HPERSIST", key.bytes, "FIELDS", count};
  } else {
    effect = {"HDEL", key.bytes};
  }
  effect.insert(effect.end(), fields.begin(), fields.end());
  EffectOnKey(ctx, key, effect);
}

}  // namespace

bool ApplyFate(HashChange& change, const Hash::Pair& pair, std::string_view field, FieldFate fate,
               UnixMillis when) {
  switch (fate) {
    case FieldFate::kStay:
      return false;
    case FieldFate::kExpired:
    case FieldFate::kDelete:
      return change.Remove(field);
    case FieldFate::kPersist:
      if (pair.expiry == kNoExpiry) return false;
      when = kNoExpiry;
      break;
    case FieldFate::kExpire:
      break;
  }
  change.SetExpiry(field, when);
  return true;
}

void AnnounceFate(CommandContext& ctx, HashChange& change, const HashedKey& key, FieldFate fate,
                  UnixMillis when, const std::vector<std::string_view>& fields) {
  if (fields.empty()) return;
  ctx.MarkChanged(static_cast<int64_t>(fields.size()));
  if (fate == FieldFate::kExpired) ctx.engine().stats.expired_fields += fields.size();
  if (ctx.wants_effects()) JournalFate(ctx, key, fate, when, fields);
  change.Commit({EventOf(fate)}, {fields});
}

}  // namespace slotmesh::node
