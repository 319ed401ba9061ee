// Collects a module's value that a slot move sends in parts, for one rdb_load call at the end.
//
// Parts hold whole items, except that a string may span several parts. Such a string is copied
// straight into the buffer that RM_LoadStringBuffer hands to the module, so that the call copies
// nothing. Engine thread only.
#ifndef SLOTMESH_MODULES_ARRIVING_VALUE_H_
#define SLOTMESH_MODULES_ARRIVING_VALUE_H_

#include <string>

#include "modules/data_type.h"
#include "modules/io.h"
#include "node/types/value_loader.h"

namespace slotmesh::modules {

class ArrivingValue : public node::ValueLoader {
 public:
  ArrivingValue(TypeTable& types, const node::KeyPlace& place)
      : types_(types), key_(place.key), database_(place.database) {}

  bool Add(node::RdbReader& part) override;
  bool complete() const override { return complete_; }
  node::Object* Release() override;

 private:
  bool AddItem(node::RdbReader& part);
  bool AddString(node::RdbReader& part);
  bool ContinueString(node::RdbReader& part);

  TypeTable& types_;
  const std::string key_;
  const int database_;
  std::string body_;  // Has an empty string in the place of each detached one.
  node::RdbWriter writer_{&body_, /*compress=*/false};
  DetachedStrings detached_;
  size_t missing_ = 0;  // Bytes that the last detached string still lacks.
  bool complete_ = false;
};

}  // namespace slotmesh::modules

#endif  // SLOTMESH_MODULES_ARRIVING_VALUE_H_
