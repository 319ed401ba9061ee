// ValueWalk passes over a value in RDB encoding and measures it. It loads and expands nothing.
//
// Thread-compatible. Any input is safe. After a failed call, the walk is unusable.
#ifndef SLOTMESH_ADMIN_WRITER_VALUE_WALK_H_
#define SLOTMESH_ADMIN_WRITER_VALUE_WALK_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>

#include "node/codec/rdb_reader.h"

namespace slotmesh::admin {

// Is notified of bytes that were read, so that a mapped file can evict them. They stay readable.
// May be null.
using ReleaseBytes = std::function<void(std::string_view)>;

class ValueWalk {
 public:
  // Borrows both.
  ValueWalk(std::string_view bytes, const ReleaseBytes& release)
      : bytes_(bytes), release_(release), reader_(bytes) {}

  // Passes the items of `shape`, which has the letters of node::RdbForm::shape. It adds `c` for an
  // array's cursor and `e` for the text of an array's element. False for malformed bytes, and for
  // the letters t, r and p.
  bool Pass(std::string_view shape);
  // For the items that the caller reads itself.
  node::RdbReader& reader() { return reader_; }

  // Estimates the memory that the passed items take when loaded. Compression does not change it.
  uint64_t loaded_bytes() const { return loaded_bytes_; }
  // The expanded size of the longest string so far.
  uint64_t longest_string() const { return longest_string_; }

 private:
  bool PassItem(char letter);
  bool PassString();
  bool PassModuleItems();
  bool Repeat(uint64_t count, std::string_view shape);

  const std::string_view bytes_;
  const ReleaseBytes& release_;
  node::RdbReader reader_;
  size_t released_ = 0;
  uint64_t loaded_bytes_ = 0;
  uint64_t longest_string_ = 0;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_WRITER_VALUE_WALK_H_
