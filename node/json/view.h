// Reads a JSON value, whether it is packed or a Branch.
//
// A view borrows from a Value, and is valid until that changes or moves. Thread-compatible.
#ifndef SLOTMESH_NODE_JSON_VIEW_H_
#define SLOTMESH_NODE_JSON_VIEW_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "node/json/branch.h"
#include "node/json/encoding.h"

namespace slotmesh::node::json {

// As in Redis, 1 is an integer and 1.0 is a double.
enum class Kind : uint8_t { kNull, kBoolean, kInteger, kDouble, kString, kArray, kObject };

// Holds any int64 and uint64.
using Integer = __int128;

struct Child;

class View {
 public:
  explicit View(const char* encoded)
      : at_(TagOf(encoded) == Tag::kBlock ? PayloadOf<const char*>(encoded) : encoded) {}

  Kind kind() const {
    const Tag own = tag();
    if (own < Tag::kNull || own == Tag::kString) return Kind::kString;
    if (own >= Tag::kFloat) return Kind::kDouble;
    if (is_container()) return is_object() ? Kind::kObject : Kind::kArray;
    if (own >= Tag::kInt8) return Kind::kInteger;
    return own == Tag::kNull ? Kind::kNull : Kind::kBoolean;
  }
  bool is_container() const { return tag() >= Tag::kArray && tag() <= Tag::kBranch; }
  bool is_object() const { return is_branch() ? branch().is_object() : tag() == Tag::kObject; }
  bool is_array() const { return is_container() && !is_object(); }
  bool is_string() const { return kind() == Kind::kString; }
  bool is_boolean() const { return kind() == Kind::kBoolean; }
  bool is_number() const { return kind() == Kind::kInteger || kind() == Kind::kDouble; }
  bool is_int64() const { return tag() >= Tag::kInt8 && tag() <= Tag::kInt64; }

  // Each of these REQUIRES its kind. number() also converts an integer.
  bool boolean() const { return tag() == Tag::kTrue; }
  Integer integer() const;
  double number() const;
  std::string_view string() const {
    if (tag() == Tag::kString) return {at_ + kHeadBytes, PayloadOf<uint32_t>(at_)};
    return {at_ + 1, static_cast<size_t>(tag())};
  }

  // --- REQUIRES: a container. ---

  uint32_t size() const {
    return is_branch() ? branch().size() : PayloadOf<ContainerHead>(at_).count;
  }
  // REQUIRES: the position of a child. In an array, that is its index.
  View At(uint32_t position) const;
  // REQUIRES: an object.
  std::optional<Child> Find(std::string_view name) const;
  class Iterator;
  struct End {};
  Iterator begin(uint32_t position = 0) const;
  End end() const { return {}; }

  // --- The representation. ---

  Tag tag() const { return TagOf(at_); }
  const char* encoded() const { return at_; }
  bool is_branch() const { return tag() == Tag::kBranch; }
  const Branch& branch() const { return *PayloadOf<const Branch*>(at_); }
  // REQUIRES: !is_branch().
  std::string_view packed() const { return {at_, EncodedSize(at_)}; }
  // About the memory that a copy needs inside a document.
  size_t bytes() const { return is_branch() ? branch().bytes() : EncodedSize(at_); }

 private:
  const char* at_;
};

struct Child {
  // REQUIRES: a member of an object.
  View name() const { return View(start); }

  View value;
  uint32_t position;
  const char* start;  // The encoded name, or else the encoded element.
};

class View::Iterator {
 public:
  Iterator(View container, uint32_t position)
      : branch_(container.is_branch() ? &container.branch() : nullptr),
        start_(container.encoded() + kHeadBytes),
        end_(branch_ != nullptr ? branch_->end() : container.size()),
        has_names_(container.is_object()) {
    if (branch_ != nullptr) SeekInBranch(position);
    while (position_ < position) ++*this;
  }

  bool operator!=(End) const { return position_ < end_; }
  Child operator*() const { return {View(value()), position_, start_}; }
  void operator++() {
    if (branch_ != nullptr) return SeekInBranch(position_ + 1);
    start_ = value() + EncodedSize(value());
    ++position_;
  }
  // Like Child::start. In a packed container, it is also valid behind the last child.
  const char* start() const { return start_; }

 private:
  const char* value() const {
    if (!has_names_) return start_;
    return branch_ != nullptr ? branch_->ValueAt(position_) : start_ + EncodedSize(start_);
  }
  void SeekInBranch(uint32_t position) {
    while (position < end_ && branch_->IsHole(position)) ++position;
    position_ = position;
    start_ = has_names_ ? branch_->NameAt(position) : branch_->ValueAt(position);
  }

  const Branch* branch_;
  const char* start_;
  uint32_t position_ = 0;
  uint32_t end_;
  bool has_names_;
};

inline View::Iterator View::begin(uint32_t position) const { return {*this, position}; }

enum class Equality : uint8_t {
  kNumeric,  // 1 equals 1.0.
  kStrict,
};
// The order of an object's members does not matter.
bool Equal(View a, View b, Equality equality);
// Orders two numbers or two strings. False for any other pair.
bool Less(View a, View b);

// The number of containers around the deepest value, plus one if that is a container too.
size_t DepthOf(View value);

}  // namespace slotmesh::node::json

#endif  // SLOTMESH_NODE_JSON_VIEW_H_
