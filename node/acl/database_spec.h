// The part of a command's row that says which databases the command uses.
#ifndef SLOTMESH_NODE_ACL_DATABASE_SPEC_H_
#define SLOTMESH_NODE_ACL_DATABASE_SPEC_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "node/resp/args.h"

namespace slotmesh::node {

// The default spec fits a command that uses the selected database or no data at all.
struct DatabaseSpec {
  bool all = false;      // The command changes or moves data of every database.
  bool selects = false;  // The named database becomes the connection's selected database.
  // Position of the first word that names a database; every later word does, too. 0: no word does.
  uint8_t first = 0;
  // If not empty, a word names a database only when it follows this keyword.
  std::string_view keyword;

  // The database that args[word] names. Absent if the word names none of the server's `count`
  // databases; the command's handler refuses an invalid number.
  std::optional<int> NamedBy(Args args, size_t word, int count) const;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ACL_DATABASE_SPEC_H_
