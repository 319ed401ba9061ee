#include "admin/restore/expiry_shift.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "admin/restore/large_value.h"
#include "node/types/hash.h"

namespace slotmesh::admin {

node::UnixMillis ExpiryShift::Shifted(node::UnixMillis deadline) const {
  node::UnixMillis shifted = 0;
  if (deadline == node::kNoExpiry || __builtin_add_overflow(deadline, by_ms_, &shifted)) {
    return deadline;
  }
  return std::max<node::UnixMillis>(shifted, 1);  // To RESTORE, 0 means no deadline.
}

void ExpiryShift::Apply(node::Entry& entry) const {
  if (by_ms_ == 0) return;
  // An entry that has a deadline keeps its address.
  if (entry.has_expiry()) node::Entry::WithExpiry(&entry, Shifted(entry.expiry()));
  if (entry.kind() != node::ValueKind::kHash || entry.PartsDue() == node::kNoExpiry) return;
  if (EncodedValue* const large = LargeValue::In(entry))
    return large->set_deadline_shift([*this](int64_t deadline) { return Shifted(deadline); });
  auto& hash = static_cast<node::Hash&>(*entry.object());
  const node::FieldClock clock{.now = saved_ms_ + by_ms_, .hide_expired = false};
  std::vector<std::pair<std::string, node::UnixMillis>> fields;
  hash.ForEach(clock, [&fields](const node::Hash::Pair& pair) {
    if (pair.expiry != node::kNoExpiry) fields.emplace_back(pair.field, pair.expiry);
  });
  for (const auto& [field, deadline] : fields) {
    hash.SetExpiry(field, Shifted(deadline), clock, node::TypeSettings());
  }
}

}  // namespace slotmesh::admin
