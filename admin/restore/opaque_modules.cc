#include "admin/restore/opaque_modules.h"

#include "admin/restore/large_value.h"
#include "node/codec/key_metadata.h"
#include "node/codec/rdb_reader.h"
#include "node/codec/rdb_writer.h"
#include "node/codec/type_id.h"
#include "node/types/value_loader.h"
#include "node/types/value_type.h"

namespace slotmesh::admin {
namespace {

struct OpaqueValue final : node::Object {
  OpaqueValue(const node::ValueType& value_type, std::string_view saved)
      : Object(value_type), bytes(saved) {}

  const std::string bytes;
};

class OpaqueType final : public node::ValueType {
 public:
  static const std::string& BytesOf(const node::Object& object) {
    return static_cast<const OpaqueValue&>(object).bytes;
  }

  node::ValueKind kind() const override { return node::ValueKind::kModule; }
  std::string_view name() const override { return node::KindName(kind()); }
  node::Encoding EncodingOf(const node::Object& /*object*/) const override {
    return node::Encoding::kRaw;
  }
  void Free(node::Object* object) const override { delete static_cast<OpaqueValue*>(object); }
  size_t FreeEffort(const node::Object& /*object*/) const override { return 1; }
  size_t MemoryUsage(const node::Object& object, size_t /*samples*/) const override {
    return BytesOf(object).size();
  }
  node::Object* Copy(const node::Object& /*object*/) const override { return nullptr; }
  node::RdbType RdbTypeOf(const node::Object& /*object*/) const override {
    return node::RdbType::kModule2;
  }
  void Serialise(const node::Object& object, node::RdbWriter& writer) const override {
    writer.Raw(BytesOf(object));
  }
  // A module may save equal values as different bytes.
  void Digest(const node::Object& object, node::DigestSink& sink) const override {
    sink.Ordered(TypeAtStartOf(BytesOf(object)));
  }
};

class OpaqueMetadata final : public node::KeyMetadata {
 public:
  explicit OpaqueMetadata(std::string_view bytes) : bytes_(bytes) {}

  void Serialise(node::RdbWriter& writer) const override {
    writer.Byte(node::kRdbMetadataOrSlotImport);
    writer.Raw(bytes_);
  }

 private:
  using Place = node::KeyPlace;

  // Only a server calls these.
  std::unique_ptr<KeyMetadata> CopyTo(const Place& /*from*/, const Place& /*to*/) const override {
    return nullptr;
  }
  void OnMoved(const Place& /*from*/, const Place& /*to*/) override {}
  void OnUnlinked(const Place& /*place*/) override {}
  void Clear(std::string_view /*key*/) override {}
  void Rewrite(
      const Place& /*place*/,
      absl::FunctionRef<void(absl::Span<const std::string_view>)> /*emit*/) const override {}

  const std::string bytes_;
};

}  // namespace

std::string TypeAtStartOf(std::string_view bytes) {
  uint64_t id = 0;
  return node::RdbReader(bytes).Length(&id) ? node::TypeId::NameOf(id) : "";
}

std::string ModuleRecord::type() const { return TypeAtStartOf(bytes); }

std::string_view OpaqueBodyOf(const node::Entry& entry) {
  const EncodedValue* const large = LargeValue::In(entry);
  if ((large != nullptr ? large->kind() : entry.kind()) != node::ValueKind::kModule) return {};
  if (large != nullptr) return large->body();
  return OpaqueType::BytesOf(*entry.object());
}

absl::StatusOr<node::Object*> OpaqueModules::Load(node::RdbReader& reader) {
  static const OpaqueType kType;
  const size_t begin = reader.position();
  uint64_t id = 0;
  absl::Status read = reader.Length(&id) ? node::SkipMetadataItems(reader) : reader.status();
  if (!read.ok()) return read;
  return new OpaqueValue(kType, reader.Since(begin));
}

absl::StatusOr<std::unique_ptr<node::KeyMetadata>> OpaqueModules::LoadKeyMetadata(
    node::RdbReader& reader) {
  const size_t begin = reader.position();
  absl::Status read = node::ReadKeyMetadata(
      reader, [&](node::MetadataClass) { return node::SkipMetadataItems(reader); });
  if (!read.ok()) return read;
  return std::make_unique<OpaqueMetadata>(reader.Since(begin));
}

absl::Status OpaqueModules::LoadAux(node::RdbReader& reader) {
  const size_t begin = reader.position();
  uint64_t id = 0;
  uint64_t opcode = 0;
  uint64_t part = 0;
  const bool has_head = reader.Length(&id) && reader.Length(&opcode) && reader.Length(&part);
  absl::Status read = has_head ? node::SkipMetadataItems(reader) : reader.status();
  if (read.ok()) records_.push_back({static_cast<Part>(part), std::string(reader.Since(begin))});
  return read;
}

void OpaqueModules::SaveAux(Part part, node::RdbWriter& writer) {
  for (const ModuleRecord& record : records_) {
    if (record.part != part) continue;
    writer.Opcode(node::RdbOpcode::kModuleAux);
    writer.Raw(record.bytes);
  }
}

std::unique_ptr<node::ValueLoader> OpaqueModules::NewLoader(const node::KeyPlace& /*place*/) {
  return nullptr;
}

}  // namespace slotmesh::admin
