// Values as commands that put elements into them: RPUSH, SADD, HSET, ZADD, some elements each.
//
// Thread-compatible; cannot fail.
#ifndef SLOTMESH_NODE_PERSIST_ELEMENT_COMMANDS_H_
#define SLOTMESH_NODE_PERSIST_ELEMENT_COMMANDS_H_

#include <cstddef>
#include <initializer_list>
#include <string>
#include <string_view>

#include "node/codec/rdb_reader.h"
#include "node/types/value_type.h"

namespace slotmesh::node {

// The command that rebuilds this value. Its name is empty if there is none.
ElementCommand CommandFor(const Object& object);

// Gathers elements, and appends them to `out` in commands of at most kElementsMax; the rest when it
// goes. Borrows what it is given.
class ElementCommands : public DigestSink {
 public:
  static constexpr size_t kElementsMax = 64;

  ElementCommands(ElementCommand command, std::string_view key, std::string& out)
      : command_(command), key_(key), out_(out) {}
  ~ElementCommands() { Flush(); }

  void Ordered(std::string_view part) override { Unordered({part}); }
  void Unordered(std::initializer_list<std::string_view> parts) override;
  // All that the part has of a value in this form, as ValueType::SerialisePart has cut it, without
  // the number that comes first. REQUIRES: form is kHash, kSet, kZset2 or kListQuicklist2.
  void AddSerialised(RdbType form, RdbReader& part);
  static bool TakesSerialised(RdbType form);

 private:
  void AddNode(std::string_view listpack);
  void Add(std::string_view part);
  void Flush();

  const ElementCommand command_;
  const std::string_view key_;
  std::string& out_;
  std::string words_;
  size_t count_ = 0;
  size_t elements_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PERSIST_ELEMENT_COMMANDS_H_
