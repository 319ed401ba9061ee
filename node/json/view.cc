#include "node/json/view.h"

#include <algorithm>
#include <array>

namespace slotmesh::node::json {
namespace {

constexpr auto kPowersOfTen = [] {
  std::array<double, kDecimalScaleMax + 1> powers = {1};
  for (size_t i = 1; i < powers.size(); ++i) powers[i] = powers[i - 1] * 10;
  return powers;
}();

bool AreIntegers(View a, View b) { return a.kind() == Kind::kInteger && b.kind() == a.kind(); }

bool HaveEqualChildren(View a, View b, Equality equality) {
  if (a.size() != b.size()) return false;
  View::Iterator element = b.begin();
  for (const Child child : a) {
    const std::optional<Child> other = a.is_object() ? b.Find(child.name().string()) : *element;
    if (!other.has_value() || !Equal(child.value, other->value, equality)) return false;
    ++element;
  }
  return true;
}

}  // namespace

Integer View::integer() const {
  if (tag() == Tag::kInt8) return PayloadOf<int8_t>(at_);
  if (tag() == Tag::kInt16) return PayloadOf<int16_t>(at_);
  if (tag() == Tag::kInt32) return PayloadOf<int32_t>(at_);
  if (tag() == Tag::kInt64) return PayloadOf<int64_t>(at_);
  return PayloadOf<uint64_t>(at_);
}

double View::number() const {
  if (tag() == Tag::kFloat) return PayloadOf<float>(at_);
  if (tag() == Tag::kDouble) return PayloadOf<double>(at_);
  if (tag() == Tag::kUint64) return static_cast<double>(PayloadOf<uint64_t>(at_));
  if (tag() < Tag::kDecimal) return static_cast<double>(static_cast<int64_t>(integer()));
  // Both operands are exact, so the quotient is rounded correctly (Clinger, 1990).
  return PayloadOf<int32_t>(at_) / kPowersOfTen[DecimalScale(tag())];
}

View View::At(uint32_t position) const { return (*begin(position)).value; }

std::optional<Child> View::Find(std::string_view name) const {
  if (is_branch()) {
    const std::optional<uint32_t> position = branch().Find(name);
    return position.has_value() ? std::optional(*begin(*position)) : std::nullopt;
  }
  for (const Child member : *this) {
    if (member.name().string() == name) return member;
  }
  return std::nullopt;
}

bool Equal(View a, View b, Equality equality) {
  if (a.kind() != b.kind()) {
    return equality == Equality::kNumeric && a.is_number() && b.is_number() &&
           a.number() == b.number();
  }
  if (AreIntegers(a, b)) return a.integer() == b.integer();
  if (a.is_number()) return a.number() == b.number();
  if (a.is_string()) return a.string() == b.string();
  return a.is_container() ? HaveEqualChildren(a, b, equality) : a.tag() == b.tag();
}

bool Less(View a, View b) {
  if (AreIntegers(a, b)) return a.integer() < b.integer();
  if (a.is_number() && b.is_number()) return a.number() < b.number();
  return a.is_string() && b.is_string() && a.string() < b.string();
}

size_t DepthOf(View value) {
  if (!value.is_container()) return 0;
  size_t deepest = 0;
  for (const Child child : value) deepest = std::max(deepest, DepthOf(child.value));
  return deepest + 1;
}

}  // namespace slotmesh::node::json
