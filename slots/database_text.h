// Names whole databases in messages. Pure functions.
#ifndef SLOTMESH_SLOTS_DATABASE_TEXT_H_
#define SLOTMESH_SLOTS_DATABASE_TEXT_H_

#include <string>

#include "slots/base/strings.h"
#include "slots/slot_set.h"
#include "slots/whole_slots.h"

namespace slotmesh::slots {

// "database 5", or "database 5 of user 'celery'".
inline std::string Describe(const DatabaseName& name) {
  if (name.user.empty()) return StrCat("database ", name.number);
  return StrCat("database ", name.number, " of user '", name.user, "'");
}

// "100 slots", "1 whole database", or "100 slots and 2 whole databases".
inline std::string DescribeOwned(int hash_slots, int databases) {
  if (databases == 0) return Counted(hash_slots, "slot");
  const std::string whole = Counted(databases, "whole database");
  return hash_slots == 0 ? whole : StrCat(Counted(hash_slots, "slot"), " and ", whole);
}
inline std::string DescribeOwned(const SlotSet& owned) {
  return DescribeOwned(owned.HashSlots().count(), owned.WholeSlots().count());
}

}  // namespace slotmesh::slots

#endif  // SLOTMESH_SLOTS_DATABASE_TEXT_H_
