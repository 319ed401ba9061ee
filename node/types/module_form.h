// Values of the form RdbType::kModule2, whose body begins with the id of a type (codec/type_id.h).
//
// The name in that id selects a built-in type, or else the type of a loaded module. The functions
// are thread-safe unless the settings have modules.
#ifndef SLOTMESH_NODE_TYPES_MODULE_FORM_H_
#define SLOTMESH_NODE_TYPES_MODULE_FORM_H_

#include <memory>
#include <string_view>

#include "absl/status/statusor.h"
#include "node/codec/rdb_reader.h"
#include "node/types/type_settings.h"
#include "node/types/value_loader.h"
#include "node/types/value_type.h"

namespace slotmesh::node {

// A built-in type whose values have this form. Its name has the nine characters of a type id.
class ModuleFormType : public ValueType {
 public:
  RdbType RdbTypeOf(const Object&) const final { return RdbType::kModule2; }

  // A loader for the items behind the type id, or null for an unknown version of the encoding.
  virtual std::unique_ptr<ValueLoader> NewLoader(int encoding_version) const = 0;
};

// The built-in type that the body's id names, or null.
const ModuleFormType* BuiltInTypeOf(RdbReader body, const TypeSettings& settings);
// True if a built-in type of this form or a module's type has this name, in any case.
bool IsModuleFormName(std::string_view name, const TypeSettings& settings);

// See LoadValue and NewValueLoader. A module learns the key from the place of the first part.
absl::StatusOr<Object*> LoadModuleForm(RdbType form, RdbReader& body, const TypeSettings& settings);
std::unique_ptr<ValueLoader> NewModuleFormLoader(RdbType form, const TypeSettings& settings);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_TYPES_MODULE_FORM_H_
