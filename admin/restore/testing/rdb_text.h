// RDB files for the tests of restores. All are saved at kSavedMs.
#ifndef SLOTMESH_ADMIN_RESTORE_TESTING_RDB_TEXT_H_
#define SLOTMESH_ADMIN_RESTORE_TESTING_RDB_TEXT_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_cat.h"
#include "admin/restore/rdb_source.h"
#include "node/codec/rdb_writer.h"
#include "node/codec/type_id.h"
#include "node/persist/whole_databases.h"
#include "slots/tenant_libraries.h"

namespace slotmesh::admin {

inline constexpr int64_t kSavedMs = 1'800'000'000'000;
inline constexpr slots::Slot kWholeSlot = slots::kSlotCount + 7;
inline constexpr char kModuleType[] = "test-type";

inline std::string LibraryText(const std::string& tenant, const std::string& body = "saved") {
  return slots::JoinPrefix({slots::LibraryPrefixFor(tenant), "#!lua name=app\n--" + body});
}

// Builds an RDB file from its parts, in the order of the calls.
class RdbText {
 public:
  RdbText() { Aux("ctime", absl::StrCat(kSavedMs / 1000)); }

  RdbText& WholeDatabase(const slots::DatabaseName& name, const slots::DatabaseLimit& limit = {}) {
    return Aux(node::kDatabaseRecordNote, node::RecordText({kWholeSlot, name, limit}));
  }
  RdbText& Index(int database, const std::string& name) {
    return Aux(node::kIndexNote, node::EncodeIndex({database, {{name, "SCHEMA", "a", "TEXT"}}}));
  }
  RdbText& Library(const std::string& tenant = "") {
    Writer().Opcode(node::RdbOpcode::kFunction2);
    Writer().String(LibraryText(tenant));
    return *this;
  }
  RdbText& ModuleData(node::ModuleValues::Part part, uint64_t number = 0) {
    Writer().Opcode(node::RdbOpcode::kModuleAux);
    // Each number follows the item type 2, and the item type 0 ends the record.
    Numbers({node::TypeId::Of(kModuleType, 0), 2, static_cast<uint64_t>(part), 2, number, 0});
    return *this;
  }
  RdbText& ModuleKey(const std::string& key) {
    Writer().Type(node::RdbType::kModule2);
    Writer().String(key);
    Numbers({node::TypeId::Of(kModuleType, 0), 0});
    return *this;
  }
  RdbText& Select(int database) {
    Writer().Opcode(node::RdbOpcode::kSelectDb);
    Writer().Length(database);
    return *this;
  }
  RdbText& Key(const std::string& key, const std::string& value = "saved", int64_t deadline = 0) {
    if (deadline != 0) {
      Writer().Opcode(node::RdbOpcode::kExpireMillis);
      Writer().Millis(deadline);
    }
    Writer().Type(node::RdbType::kString);
    Writer().String(key);
    Writer().String(value);
    return *this;
  }
  RdbText& Hashes(size_t count, const std::string& field, const std::string& value) {
    for (size_t i = 0; i < count; ++i) {
      Writer().Type(node::RdbType::kHash);
      Writer().String(absl::StrCat("key", i));
      Writer().Length(1);
      Writer().String(field);
      Writer().String(value);
    }
    return *this;
  }
  RdbText& Keys(size_t count) {
    for (size_t i = 0; i < count; ++i) Key(absl::StrCat("key", i));
    return *this;
  }

  // A checksum of 0 is not checked.
  std::string Finish() const { return bytes_ + '\xff' + std::string(sizeof(uint64_t), '\0'); }

 private:
  node::RdbWriter Writer() { return node::RdbWriter(&bytes_, /*compress=*/false); }
  RdbText& Aux(std::string_view name, const std::string& value) {
    Writer().Opcode(node::RdbOpcode::kAux);
    Writer().String(name);
    Writer().String(value);
    return *this;
  }
  void Numbers(const std::vector<uint64_t>& numbers) {
    for (const uint64_t number : numbers) Writer().Length(number);
  }

  std::string bytes_ = "REDIS0010";
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESTORE_TESTING_RDB_TEXT_H_
