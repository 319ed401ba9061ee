#include "node/commands/json/json_replies.h"

#include "node/commands/common/lookup.h"
#include "node/json/limits.h"
#include "slots/base/strings.h"

namespace slotmesh::node::json {
namespace {

void ReplyScalar(Reply& reply, View value) {
  if (value.is_string()) return reply.Bulk(value.string());
  if (value.is_boolean()) return reply.Bool(value.boolean());
  if (!value.is_number()) return reply.Null();
  if (value.is_int64()) return reply.Integer(value.integer());
  reply.Double(value.number());
}

}  // namespace

bool ParseReplyFormat(CommandContext& ctx, std::string_view word, std::string_view text_word,
                      ReplyFormat* format) {
  if (!ctx.reply().resp3()) return Refuse(ctx, "ERR FORMAT argument is not supported on RESP2");
  *format = ReplyFormat::kText;
  if (EqualsIgnoreCase(word, "EXPAND")) *format = ReplyFormat::kExpand;
  if (EqualsIgnoreCase(word, "EXPAND1")) *format = ReplyFormat::kExpand1;
  return *format != ReplyFormat::kText || EqualsIgnoreCase(word, text_word) ||
         Refuse(ctx, "wrong reply format");
}

void ReplyValue(Reply& reply, View value, ReplyFormat format) {
  if (format == ReplyFormat::kText ||
      (format == ReplyFormat::kExpand1 && (value.is_container() || value.is_string()))) {
    TextWriter writer;
    writer.Write(value);
    return ReplyText(reply, writer);
  }
  if (!value.is_container()) return ReplyScalar(reply, value);
  value.is_object() ? reply.Map(value.size()) : reply.Array(value.size());
  for (const Child child : value) {
    if (value.is_object()) reply.Bulk(child.name().string());
    ReplyValue(reply, child.value, format);
  }
}

void ReplyText(Reply& reply, const TextWriter& writer) {
  writer.overflowed() ? reply.Error(kReplyTooLarge) : reply.Bulk(writer.text());
}

void ReplyResp(Reply& reply, View value) {
  if (value.is_boolean()) return reply.Simple(value.boolean() ? "true" : "false");
  if (!value.is_container()) return ReplyScalar(reply, value);
  const bool is_object = value.is_object();
  reply.Array(1 + size_t{value.size()} * (is_object ? 2 : 1));
  reply.Simple(is_object ? "{" : "[");
  for (const Child child : value) {
    if (is_object) reply.Bulk(child.name().string());
    ReplyResp(reply, child.value);
  }
}

bool FitReply(Reply& reply, absl::Span<const View> values, size_t* room) {
  for (const View value : values) {
    if (value.bytes() > *room) {
      reply.Error(kReplyTooLarge);
      return false;
    }
    *room -= value.bytes();
  }
  return true;
}

}  // namespace slotmesh::node::json
