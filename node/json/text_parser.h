// Parses JSON text (RFC 8259) with RapidJSON's reader. Thread-compatible.
#ifndef SLOTMESH_NODE_JSON_TEXT_PARSER_H_
#define SLOTMESH_NODE_JSON_TEXT_PARSER_H_

#include <cstddef>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "node/json/builder.h"
#include "node/json/value.h"

namespace slotmesh::node::json {

// Parses a client's text, which must be UTF-8. INVALID_ARGUMENT names the fault and its place.
absl::StatusOr<Value> ParseText(std::string_view text);

bool IsUtf8(std::string_view text);

// Parses stored text that arrives in pieces, in time linear in each piece. It accepts any bytes
// in strings, as valkey-json does.
class PieceParser {
 public:
  // Returns false if the text is malformed.
  [[nodiscard]] bool Add(std::string_view piece, bool is_last);
  // REQUIRES: the last piece was accepted.
  Value Finish() { return builder_.Finish(); }

 private:
  // The offset of the last comma outside strings, or npos.
  size_t FindLastComma(std::string_view piece);

  Builder builder_;
  std::string unparsed_;
  bool in_string_ = false;
  bool after_backslash_ = false;
};

}  // namespace slotmesh::node::json

#endif  // SLOTMESH_NODE_JSON_TEXT_PARSER_H_
