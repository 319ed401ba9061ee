// Keeps a restore from applying settings that would evict the keys that it has just written.
// Blocks.
#ifndef SLOTMESH_ADMIN_RESTORE_MEMORY_SETTINGS_H_
#define SLOTMESH_ADMIN_RESTORE_MEMORY_SETTINGS_H_

#include <map>
#include <string>
#include <vector>

#include "admin/restore/restore_target.h"

namespace slotmesh::admin {

// Removes from *settings a maxmemory below what a primary holds, and a maxmemory-policy if a
// primary is above the limit that stays. Returns a sentence for each. Call after the last key.
std::vector<std::string> DropEvictingSettings(RestoreTarget& destination,
                                              std::map<std::string, std::string>* settings);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESTORE_MEMORY_SETTINGS_H_
