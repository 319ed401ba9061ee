// What the server asks of modules when it reads and writes files and payloads: values of their
// types, and what they keep besides keys (AUX). Implemented by modules/.
//
// Engine thread only.
#ifndef SLOTMESH_NODE_TYPES_MODULE_VALUES_H_
#define SLOTMESH_NODE_TYPES_MODULE_VALUES_H_

#include <sys/types.h>

#include <cstdint>
#include <memory>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/codec/rdb_reader.h"
#include "node/codec/rdb_writer.h"
#include "node/types/value_loader.h"
#include "node/types/value_type.h"

namespace slotmesh::node {

// The protocol version (gossip/bus/frame.h) from which nodes read signed numbers under opcode 2 and
// accept module values in parts.
inline constexpr uint32_t kModuleValuesProtocol = 3;

class ModuleValues {
 public:
  // In which place of a file: before all keys, or behind them. On disk: never renumber.
  enum class Part : uint8_t { kBeforeKeys = 1, kAfterKeys = 2 };

  virtual ~ModuleValues() = default;
  // The value in a body of the form kModule2; the caller owns it. UNIMPLEMENTED if no module that
  // is loaded has its type, DATA_LOSS for what its module cannot read.
  virtual absl::StatusOr<Object*> Load(RdbReader& reader) = 0;
  // The same for a body that arrives in the pieces of RdbWriter's drain. The loader's Release gives
  // null if the module cannot read the value.
  virtual std::unique_ptr<ValueLoader> NewLoader(const KeyPlace& place) = 0;
  // A module that is loaded has a type of this name, in any case.
  virtual bool HasType(std::string_view name) const = 0;
  // Whether values of the object's type, a module's, can be copied at all.
  virtual bool CanCopy(const Object& object) const = 0;
  // What stands behind the opcode kModuleAux. Errors as of Load.
  virtual absl::Status LoadAux(RdbReader& reader) = 0;
  // All that modules have to say there, with opcodes.
  virtual void SaveAux(Part part, RdbWriter& writer) = 0;

  // True if a value of a module's type exists anywhere in the process.
  virtual bool has_values() const = 0;
  // True if SaveAux would call a module.
  virtual bool has_aux() const = 0;
  // fork() for a child that calls modules' code. Logs the cause when it returns -1.
  virtual pid_t Fork() = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_TYPES_MODULE_VALUES_H_
