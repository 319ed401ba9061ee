// Documents from and to text, for tests.
#ifndef SLOTMESH_NODE_JSON_TESTING_TEXTS_H_
#define SLOTMESH_NODE_JSON_TESTING_TEXTS_H_

#include <string>
#include <string_view>

#include "node/json/text_parser.h"
#include "node/json/text_writer.h"

namespace slotmesh::node::json {

inline Value Parsed(std::string_view text) { return ParseText(text).value(); }

inline std::string TextOf(View value) {
  TextWriter writer;
  writer.Write(value);
  return std::string(writer.text());
}

}  // namespace slotmesh::node::json

#endif  // SLOTMESH_NODE_JSON_TESTING_TEXTS_H_
