// LargeValue stands in an entry for a value that stays in its mapped file, because it is too large
// to load. It can be serialised and digested in parts. Thread-compatible.
#ifndef SLOTMESH_ADMIN_RESTORE_LARGE_VALUE_H_
#define SLOTMESH_ADMIN_RESTORE_LARGE_VALUE_H_

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

#include "admin/writer/encoded_value.h"
#include "node/keyspace/entry.h"
#include "node/types/value_type.h"

namespace slotmesh::admin {

// Each object is its own type, because the kinds differ.
class LargeValue final : public node::ValueType, public node::Object {
 public:
  // A value is large if its EncodedValue::loaded_bytes() exceed this.
  static constexpr uint64_t kLoadedBytesMax = 4 << 20;

  explicit LargeValue(EncodedValue encoded)
      : Object(*static_cast<ValueType*>(this)), encoded_(std::move(encoded)) {}

  // The encoded value of `entry`. Null if the entry has a loaded value.
  static EncodedValue* In(const node::Entry& entry);

 private:
  // An entry cannot have an object of the kind kString, so a string has the kind kModule.
  node::ValueKind kind() const override;
  std::string_view name() const override { return node::KindName(encoded_.kind()); }
  node::Encoding EncodingOf(const Object& /*object*/) const override {
    return node::Encoding::kRaw;
  }
  void Free(Object* object) const override { delete static_cast<LargeValue*>(object); }
  size_t FreeEffort(const Object& /*object*/) const override { return 1; }
  size_t MemoryUsage(const Object& /*object*/, size_t /*samples*/) const override {
    return encoded_.loaded_bytes();
  }
  Object* Copy(const Object& /*object*/) const override { return nullptr; }
  node::RdbType RdbTypeOf(const Object& /*object*/) const override { return encoded_.form(); }
  void Serialise(const Object& object, node::RdbWriter& writer) const override;
  // A collection has the digest that it has when loaded.
  void Digest(const Object& object, node::DigestSink& sink) const override;
  // Any time but kNoExpiry says that fields have deadlines.
  node::UnixMillis NextDue(const Object& /*object*/) const override {
    return encoded_.form() == node::RdbType::kHash2 ? 0 : node::kNoExpiry;
  }

  EncodedValue encoded_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESTORE_LARGE_VALUE_H_
