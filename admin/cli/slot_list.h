// Reads the value of --slot-range. A pure function.
#ifndef SLOTMESH_ADMIN_CLI_SLOT_LIST_H_
#define SLOTMESH_ADMIN_CLI_SLOT_LIST_H_

#include <string>

#include "absl/status/statusor.h"
#include "slots/base/plain_text.h"
#include "slots/slot_set.h"

namespace slotmesh::admin {

// INVALID_ARGUMENT unless `text` names at least one hash slot.
inline absl::StatusOr<slots::SlotSet> ParseSlotList(const std::string& text) {
  const slots::SlotSet named = slots::SlotSet::Parse(text).value_or(slots::SlotSet());
  if (!named.empty()) return named;
  return absl::InvalidArgumentError("not a list of slots: " + PrintableText(text) +
                                    " (for example 0-5460,7000)");
}

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_SLOT_LIST_H_
