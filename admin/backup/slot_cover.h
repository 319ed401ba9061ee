// Decides which snapshot of a full backup gives each slot, while slots move between the shards.
//
// A round asks for snapshots, and then reports the states that they have. A slot that is in none of
// them is asked for again. So is a slot that was moving key by key: a later snapshot of the other
// shard has the keys that had left. Pure.
#ifndef SLOTMESH_ADMIN_BACKUP_SLOT_COVER_H_
#define SLOTMESH_ADMIN_BACKUP_SLOT_COVER_H_

#include <map>
#include <string>
#include <vector>

#include "admin/repository/records.h"
#include "slots/slot_set.h"

namespace slotmesh::admin {

class SlotCover {
 public:
  struct Need {
    const backup::ShardLayout* shard = nullptr;
    slots::SlotSet slots;
    bool overlay = false;  // See backup::FullPart.
  };

  // The needs point into `layout`. A slot that no shard has is not needed.
  std::vector<Need> Plan(const backup::Layout& layout);
  // The slots that a snapshot with `state` gives. Call it for the latest map first.
  slots::SlotSet Claim(const Need& need, const backup::ShardState& state);
  // The snapshot has failed after its claim.
  void Release(const Need& need, const slots::SlotSet& claimed);

 private:
  slots::SlotSet taken_;
  // The slots that still need an overlay, with the shard that has given them.
  std::map<slots::Slot, std::string> open_;
  std::map<slots::Slot, std::string> overlaid_;  // Likewise, after the overlay's claim.
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_BACKUP_SLOT_COVER_H_
