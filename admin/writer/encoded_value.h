// A value that stays in its RDB encoding, in a file or in a DUMP payload, and is read in parts.
//
// Thread-compatible. It borrows the bytes. A call needs memory for one part, or for the longest
// string if it loads elements. Calls return their callback's first error, or DATA_LOSS.
#ifndef SLOTMESH_ADMIN_WRITER_ENCODED_VALUE_H_
#define SLOTMESH_ADMIN_WRITER_ENCODED_VALUE_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/codec/rdb_format.h"
#include "node/types/value_type.h"

namespace slotmesh::admin {

using ByteSink = absl::FunctionRef<absl::Status(std::string_view)>;

// Is notified of bytes that were read, so that a mapped file can evict them. They stay readable.
// May be null.
using ReleaseBytes = std::function<void(std::string_view)>;

struct FreeLoadedValue {
  void operator()(node::Object* object) const { object->type()->Free(object); }
};
using LoadedValue = std::unique_ptr<node::Object, FreeLoadedValue>;

class EncodedValue {
 public:
  // A quarter of the lowest proto-max-bulk-len. A sink gets at most this much in a call.
  static constexpr size_t kPartBytes = 256 << 10;

  // The value with which `bytes` begin. Absent if it is malformed, or if its form has no parts.
  static std::optional<EncodedValue> AtStartOf(node::RdbType form, std::string_view bytes,
                                               const ReleaseBytes& release);
  // A payload that AtStartOf cannot read is opaque, and counts as a module's value.
  static EncodedValue OfPayload(std::string_view payload);

  node::ValueKind kind() const { return kind_; }
  // A hash whose fields expire has the form kHash2, whatever its bytes have.
  node::RdbType form() const;
  std::string_view body() const { return body_; }
  // An estimate of the memory that the loaded value takes, and the expanded size of its longest
  // string.
  uint64_t loaded_bytes() const { return loaded_bytes_; }
  uint64_t longest_string() const { return longest_string_; }

  bool has_metadata() const { return !metadata_.empty(); }
  // The setters are for a result of AtStartOf. `metadata` includes its opcode.
  void set_metadata(std::string metadata) { metadata_ = std::move(metadata); }
  void set_deadline_shift(std::function<int64_t(int64_t)> shift) { shift_ = std::move(shift); }
  // The new deadline of a field. Bodies and payloads have it already, and slices do not.
  int64_t Shifted(int64_t deadline) const { return shift_ ? shift_(deadline) : deadline; }

  // With `for_redis`, the form kHash2 becomes kHashExpiries.
  absl::Status WriteBody(bool for_redis, ByteSink sink) const;
  absl::Status WritePayload(ByteSink sink) const;
  uint64_t CountPayloadBytes() const;

  // Expands a compressed string as a whole. REQUIRES: the value is a string.
  absl::Status WriteText(ByteSink sink) const;
  // Loads the elements in their order, as small values of the same kind. A stream's slices have
  // only entries. A vector set is one slice. REQUIRES: the value is no string and no module's.
  absl::Status ForEachSlice(absl::FunctionRef<absl::Status(const node::Object&)> visit) const;
  // Loads all of a stream but its entries. REQUIRES: the value is a stream.
  absl::StatusOr<LoadedValue> LoadStreamState() const;

 private:
  EncodedValue() = default;

  // `bytes` are within the value.
  absl::Status WriteInParts(std::string_view bytes, ByteSink sink) const;
  absl::Status RewriteFields(bool for_redis, ByteSink sink) const;

  node::ValueKind kind_ = node::ValueKind::kModule;
  node::RdbType stored_form_ = node::kRdbUnknownType;
  std::string_view element_shape_;
  std::string_view body_;
  std::string_view payload_;  // Empty for a value in a file.
  std::string metadata_;
  uint64_t loaded_bytes_ = 0;
  uint64_t longest_string_ = 0;
  ReleaseBytes release_;
  std::function<int64_t(int64_t)> shift_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_WRITER_ENCODED_VALUE_H_
