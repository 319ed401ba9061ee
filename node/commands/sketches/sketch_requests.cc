#include "node/commands/sketches/sketch_requests.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "absl/status/status.h"
#include "absl/types/span.h"
#include "slots/base/strings.h"

namespace slotmesh::node {

bool SucceededOrReply(CommandContext& ctx, const absl::Status& status, std::string_view invalid) {
  if (status.ok()) return true;
  if (absl::IsInvalidArgument(status)) return Refuse(ctx, invalid);
  if (!absl::IsCancelled(status)) ctx.reply().Error(status);
  return false;
}

std::string ArityError(CommandContext& ctx) { return WrongArity(ctx.command().full_name()); }

bool ParseCount(CommandContext& ctx, std::string_view word, int64_t least, int64_t most,
                const NumberErrors& texts, uint64_t* count) {
  const std::optional<int64_t> value = IntegerOrReply(ctx, word, texts.malformed);
  if (!value) return false;
  if (*value < least || *value > most) return Refuse(ctx, texts.out_of_range);
  *count = static_cast<uint64_t>(*value);
  return true;
}

bool ParseReal(CommandContext& ctx, std::string_view word, bool (*in_range)(double),
               const NumberErrors& texts, double* real) {
  const std::optional<double> value = ParseDouble(word);
  if (!value) return Refuse(ctx, texts.malformed);
  if (!in_range(*value)) return Refuse(ctx, texts.out_of_range);
  *real = *value;
  return true;
}

bool Abbreviates(std::string_view word, std::string_view keyword) {
  return !word.empty() && EqualsIgnoreCase(word, keyword.substr(0, word.size()));
}

bool ParseIncrements(CommandContext& ctx, Args pairs, int64_t most, const NumberErrors& texts,
                     ParsedWords<ItemIncrement>* increments) {
  for (; !pairs.empty(); pairs.remove_prefix(2)) {
    uint64_t increment = 0;
    if (!ParseCount(ctx, pairs[1], 0, most, texts, &increment)) return false;
    increments->push_back({pairs[0], increment});
  }
  return true;
}

void ReplyInfoValue(Reply& reply, std::optional<uint64_t> value) {
  if (!value) return reply.Null();
  reply.Integer(static_cast<int64_t>(*value));
}

void ReplyInfo(Reply& reply, absl::Span<const InfoField> fields, size_t further) {
  reply.Map(fields.size() + further);
  for (const InfoField& field : fields) {
    reply.Simple(field.name);
    ReplyInfoValue(reply, field.value);
  }
}

bool KeyIsFree(CommandContext& ctx, const HashedKey& key, std::string_view exists) {
  return !ctx.db().FindWrite(key, ctx.now_ms()) || Refuse(ctx, exists);
}

}  // namespace slotmesh::node
