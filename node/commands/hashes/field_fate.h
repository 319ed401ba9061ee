// What becomes of fields whose expiry a command changes or that it removes: HEXPIRE, HPERSIST,
// HGETEX, HSETEX, HGETDEL. Each applies a fate to the fields one by one, then announces those that
// have changed.
//
// Engine thread only.
#ifndef SLOTMESH_NODE_COMMANDS_HASHES_FIELD_FATE_H_
#define SLOTMESH_NODE_COMMANDS_HASHES_FIELD_FATE_H_

#include <cstdint>
#include <string_view>
#include <vector>

#include "node/commands/hashes/hash_change.h"

namespace slotmesh::node {

enum class FieldFate : uint8_t {
  kStay = 0,     // As it is.
  kExpire = 1,   // It gets an expiry in the future.
  kPersist = 2,  // It loses its expiry.
  kExpired = 3,  // It is removed because its expiry lies in the past.
  kDelete = 4,   // It is removed on request.
};

// Does so to a field that the hash has. `pair` is what was found of it, and is not valid
// afterwards. False if nothing changes.
bool ApplyFate(HashChange& change, const Hash::Pair& pair, std::string_view field, FieldFate fate,
               UnixMillis when);

// Ends the change if any fields have changed. Copies get a command with these fields alone, because
// they may still have expired fields that this node does not see any more.
void AnnounceFate(CommandContext& ctx, HashChange& change, const HashedKey& key, FieldFate fate,
                  UnixMillis when, const std::vector<std::string_view>& fields);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_HASHES_FIELD_FATE_H_
