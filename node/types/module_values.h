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

// What modules have attached to one key (RM_SetKeyMeta). The key's entry owns it.
class KeyMetadata {
 public:
  virtual ~KeyMetadata() = default;

  // For COPY. Null if no module keeps its part.
  virtual std::unique_ptr<KeyMetadata> CopyTo(const KeyPlace& from, const KeyPlace& to) const = 0;
  // For RENAME and MOVE.
  virtual void OnMoved(const KeyPlace& from, const KeyPlace& to) = 0;
  // The key is deleted or overwritten.
  virtual void OnUnlinked(const KeyPlace& place) = 0;
  // Lets the modules free their parts before the destructor runs. Any thread.
  virtual void Clear(std::string_view key) = 0;
  // Writes the opcode and the parts (codec/key_metadata.h), or nothing if no module saves its part.
  virtual void Serialise(RdbWriter& writer) const = 0;
  virtual void Rewrite(const KeyPlace& place,
                       absl::FunctionRef<void(absl::Span<const std::string_view>)> emit) const = 0;
};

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
  // Reads the metadata behind its opcode. Null if nothing is kept. Errors as of Load.
  virtual absl::StatusOr<std::unique_ptr<KeyMetadata>> LoadKeyMetadata(RdbReader& reader) = 0;

  // What stands behind the opcode kModuleAux. Errors as of Load.
  virtual absl::Status LoadAux(RdbReader& reader) = 0;
  // All that modules have to say there, with opcodes.
  virtual void SaveAux(Part part, RdbWriter& writer) = 0;

  // True if a value of a module's type exists anywhere in the process.
  virtual bool has_values() const = 0;
  // The same of key metadata.
  virtual bool has_key_metadata() const = 0;
  // True if SaveAux would call a module.
  virtual bool has_aux() const = 0;
  // fork() for a child that calls modules' code. Logs the cause when it returns -1.
  virtual pid_t Fork() = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_TYPES_MODULE_VALUES_H_
