// Reads UTF-8 that may be malformed. Pure.
#ifndef SLOTMESH_NODE_SEARCH_TEXT_CODE_POINTS_H_
#define SLOTMESH_NODE_SEARCH_TEXT_CODE_POINTS_H_

#include <utf8proc.h>

#include <cstdint>
#include <string_view>

namespace slotmesh::node::search {

// Removes the first code point and returns it. A byte that is not UTF-8 gives its negated value.
// REQUIRES: the text is not empty.
inline int32_t TakeCodePoint(std::string_view* text) {
  const auto* const bytes = reinterpret_cast<const uint8_t*>(text->data());
  int32_t code_point = bytes[0];
  const auto size = code_point < 0x80 ? 1 : utf8proc_iterate(bytes, text->size(), &code_point);
  text->remove_prefix(size > 0 ? size : 1);
  return size > 0 ? code_point : -bytes[0];
}

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_TEXT_CODE_POINTS_H_
