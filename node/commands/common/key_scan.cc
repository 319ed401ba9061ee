#include "node/commands/common/key_scan.h"

#include "slots/base/strings.h"
#include "slots/hash_slot.h"

namespace slotmesh::node {

uint64_t KeyScan::Step(uint64_t cursor, int slot) {
  return ctx_.db().Scan(cursor, slot, [&](const Entry& entry) {
    ++met_;
    if (any_leftover_ && leftover_.Contains(slots::HashSlot(entry.key()))) return;
    if (request_.type && !EqualsIgnoreCase(*request_.type, entry.type_name())) return;
    if (IsHidden(ctx_, entry)) {
      expired_.emplace_back(entry.key());
      return;
    }
    if (request_.Matches(entry.key())) keys_.push_back(entry.key());
  });
}

void KeyScan::Finish(std::string_view next_cursor) {
  ctx_.reply().Array(2);
  ctx_.reply().Bulk(next_cursor);
  ctx_.reply().BulkStrings(keys_);
  for (const std::string& key : expired_) {
    ctx_.db().FindRead(ctx_.Hash(key), ctx_.now_ms(), {.touch = false, .count = false});
  }
}

}  // namespace slotmesh::node
