#include "admin/restore/large_value.h"

#include <initializer_list>

#include "admin/restore/opaque_modules.h"
#include "node/codec/rdb_writer.h"

namespace slotmesh::admin {
namespace {

// Each slice of an array reports the cursor. This passes on only the first report.
class OneCursorSink final : public node::DigestSink {
 public:
  explicit OneCursorSink(DigestSink& sink) : sink_(sink) {}

  void Ordered(std::string_view part) override {
    if (!std::exchange(has_cursor_, true)) sink_.Ordered(part);
  }
  void Unordered(std::initializer_list<std::string_view> parts) override { sink_.Unordered(parts); }

 private:
  DigestSink& sink_;
  bool has_cursor_ = false;
};

}  // namespace

EncodedValue* LargeValue::In(const node::Entry& entry) {
  if (entry.is_string() || dynamic_cast<const LargeValue*>(entry.object()->type()) == nullptr)
    return nullptr;
  return &static_cast<LargeValue*>(entry.object())->encoded_;
}

node::ValueKind LargeValue::kind() const {
  return encoded_.kind() == node::ValueKind::kString ? node::ValueKind::kModule : encoded_.kind();
}

void LargeValue::Serialise(const Object& /*object*/, node::RdbWriter& writer) const {
  const auto write = [&writer](std::string_view part) {
    writer.Raw(part);
    writer.DrainIfFull();
    return absl::OkStatus();
  };
  encoded_.WriteBody(writer.for_redis(), write).IgnoreError();  // Only its sink can fail.
}

void LargeValue::Digest(const Object& /*object*/, node::DigestSink& sink) const {
  if (encoded_.kind() == node::ValueKind::kModule)
    return sink.Ordered(TypeAtStartOf(encoded_.body()));
  OneCursorSink of_array(sink);
  const auto take_slice = [&](const Object& slice) {
    slice.type()->Digest(slice, encoded_.kind() == node::ValueKind::kArray ? of_array : sink);
    return absl::OkStatus();
  };
  const auto take_text = [&sink](std::string_view part) {
    sink.Ordered(part);
    return absl::OkStatus();
  };
  const absl::Status read = encoded_.kind() == node::ValueKind::kString
                                ? encoded_.WriteText(take_text)
                                : encoded_.ForEachSlice(take_slice);
  if (!read.ok()) sink.Ordered(read.ToString());  // The digest then differs from a sound value's.
}

}  // namespace slotmesh::admin
