// OpaqueModules replaces all modules while the tool reads an RDB file. It keeps their values, key
// metadata and auxiliary data as bytes, so that the tool can write them again. Thread-compatible.
#ifndef SLOTMESH_ADMIN_RESTORE_OPAQUE_MODULES_H_
#define SLOTMESH_ADMIN_RESTORE_OPAQUE_MODULES_H_

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/keyspace/entry.h"
#include "node/types/module_values.h"

namespace slotmesh::admin {

// What a module has saved besides keys.
struct ModuleRecord {
  node::ModuleValues::Part part = node::ModuleValues::Part::kBeforeKeys;
  std::string bytes;  // Those behind the opcode.

  // The name of the module's data type.
  std::string type() const;

  friend bool operator==(const ModuleRecord&, const ModuleRecord&) = default;
};

// The name of the data type whose id begins a module's value or record.
std::string TypeAtStartOf(std::string_view bytes);
// The bytes of a module's value that the tool has not loaded. Empty for any other entry.
std::string_view OpaqueBodyOf(const node::Entry& entry);

class OpaqueModules final : public node::ModuleValues {
 public:
  explicit OpaqueModules(std::vector<ModuleRecord> records = {}) : records_(std::move(records)) {}

  const std::vector<ModuleRecord>& records() const { return records_; }

  absl::StatusOr<node::Object*> Load(node::RdbReader& reader) override;
  absl::StatusOr<std::unique_ptr<node::KeyMetadata>> LoadKeyMetadata(
      node::RdbReader& reader) override;
  absl::Status LoadAux(node::RdbReader& reader) override;
  void SaveAux(Part part, node::RdbWriter& writer) override;

 private:
  // Only a server calls these.
  std::unique_ptr<node::ValueLoader> NewLoader(const node::KeyPlace& place) override;
  bool HasType(std::string_view /*name*/) const override { return true; }
  bool CanCopy(const node::Object& /*object*/) const override { return false; }
  bool has_values() const override { return true; }
  bool has_key_metadata() const override { return true; }
  bool has_aux() const override { return !records_.empty(); }
  pid_t Fork() override { return -1; }

  std::vector<ModuleRecord> records_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESTORE_OPAQUE_MODULES_H_
