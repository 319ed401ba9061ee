// The content of one key, as a copy reads and writes it. A plain value.
#ifndef SLOTMESH_ADMIN_WRITER_KEY_STATE_H_
#define SLOTMESH_ADMIN_WRITER_KEY_STATE_H_

#include <cstdint>
#include <optional>
#include <string>

#include "slots/ids.h"

namespace slotmesh::admin {

struct KeyState {
  int database = 0;
  std::string key;
  std::string payload;        // Of DUMP; empty: there is no such key.
  int64_t ttl_ms = 0;         // 0: none.
  bool absolute_ttl = false;  // `ttl_ms` is a Unix time.
  bool is_text = false;       // `payload` is the value of a string, which SET takes faster.
  std::optional<slots::Slot> slot = {};  // The hash slot of `key`, if it is known already.
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_WRITER_KEY_STATE_H_
