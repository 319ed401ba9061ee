#include "node/json/value.h"

#include <cfloat>
#include <cmath>
#include <utility>

#include "node/data/size_class.h"

namespace slotmesh::node::json {

Value Value::OfInteger(Integer value) {
  const auto low = static_cast<int64_t>(value);
  if (value > INT64_MAX) return {Tag::kUint64, static_cast<uint64_t>(value)};
  if (std::in_range<int8_t>(low)) return {Tag::kInt8, static_cast<int8_t>(low)};
  if (std::in_range<int16_t>(low)) return {Tag::kInt16, static_cast<int16_t>(low)};
  if (std::in_range<int32_t>(low)) return {Tag::kInt32, static_cast<int32_t>(low)};
  return {Tag::kInt64, low};
}

Value Value::OfDouble(double value) {
  if (std::abs(value) > FLT_MAX || static_cast<float>(value) != value) return {Tag::kDouble, value};
  return {Tag::kFloat, static_cast<float>(value)};
}

Value Value::OfString(std::string_view text, std::string_view suffix) {
  const size_t size = text.size() + suffix.size();
  const auto join = [&](char* out) { suffix.copy(out + text.copy(out, size), size); };
  if (size > kShortStringMax) {
    char* const block = new char[kHeadBytes + size];
    Encode(Tag::kString, static_cast<uint32_t>(size), block);
    join(block + kHeadBytes);
    return {Tag::kBlock, block};
  }
  char joined[kShortStringMax];
  char encoded[kHeadBytes + kShortStringMax];
  join(joined);
  EncodeString({joined, size}, encoded);
  return Adopt(encoded);
}

Value Value::CopyOf(View value) {
  if (value.is_branch()) return OfBranch(std::make_unique<Branch>(value.branch()));
  return Adopt(value.encoded());
}

Value Value::Adopt(const char* encoded) {
  const size_t size = EncodedSize(encoded);
  Value value;
  char* target = value.cell_;
  if (size > kCellBytesMax) {
    target = new char[size];
    Encode(Tag::kBlock, target, value.cell_);
  }
  CopyCell(encoded, size, target);
  return value;
}

void Value::FreeAllocation() {
  if (TagOf(cell_) == Tag::kBlock) return delete[] PayloadOf<char*>(cell_);
  delete PayloadOf<Branch*>(cell_);
}

size_t Value::bytes() const {
  if (TagOf(cell_) == Tag::kBlock) return RoundToSizeClass(view().bytes());
  return TagOf(cell_) == Tag::kBranch ? view().bytes() : 0;
}

Branch& Value::Unpack() {
  if (!view().is_branch()) {
    auto branch = std::make_unique<Branch>(view().is_object());
    branch->AdoptChildren(view().packed().substr(kHeadBytes));
    *this = OfBranch(std::move(branch));
  }
  return *PayloadOf<Branch*>(cell_);
}

}  // namespace slotmesh::node::json
