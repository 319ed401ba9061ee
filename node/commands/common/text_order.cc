#include "node/commands/common/text_order.h"

#include <cstring>

namespace slotmesh::node {

TextOrder::TextOrder(const std::string& locale)
    : locale_(newlocale(LC_COLLATE_MASK, locale.c_str(), nullptr)) {}

bool TextOrder::IsBefore(const std::string& a, const std::string& b) const {
  const int order = locale_ == nullptr ? 0 : strcoll_l(a.c_str(), b.c_str(), locale_.get());
  return order != 0 ? order < 0 : a < b;
}

}  // namespace slotmesh::node
