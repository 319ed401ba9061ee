// Writes JSON values as replies. Pure functions.
#ifndef SLOTMESH_NODE_COMMANDS_JSON_JSON_REPLIES_H_
#define SLOTMESH_NODE_COMMANDS_JSON_JSON_REPLIES_H_

#include <cstdint>
#include <string_view>

#include "absl/types/span.h"
#include "node/engine/command_context.h"
#include "node/json/text_writer.h"
#include "node/resp/reply.h"

namespace slotmesh::node::json {

// The option FORMAT.
enum class ReplyFormat : uint8_t {
  kText,     // JSON text.
  kExpand1,  // Null, booleans and numbers as RESP3 values, and all else as JSON text.
  kExpand,   // RESP3 values.
};

// `text_word` is the command's name for kText. Returns false after an error reply.
bool ParseReplyFormat(CommandContext& ctx, std::string_view word, std::string_view text_word,
                      ReplyFormat* format);

void ReplyValue(Reply& reply, View value, ReplyFormat format);
// Replies with the text, or with an error if the writer has overflowed.
void ReplyText(Reply& reply, const TextWriter& writer);
// The form of JSON.RESP.
void ReplyResp(Reply& reply, View value);
// Replies with an error and returns false if the values together exceed *room, which shrinks.
bool FitReply(Reply& reply, absl::Span<const View> values, size_t* room);

}  // namespace slotmesh::node::json

#endif  // SLOTMESH_NODE_COMMANDS_JSON_JSON_REPLIES_H_
