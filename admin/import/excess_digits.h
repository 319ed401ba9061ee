// Finds the numbers of a JSON text that change when slotmesh or RedisJSON loads it. valkey-json
// stores the text of a number, so it keeps any number of digits. Pure.
#ifndef SLOTMESH_ADMIN_IMPORT_EXCESS_DIGITS_H_
#define SLOTMESH_ADMIN_IMPORT_EXCESS_DIGITS_H_

#include <cstdint>
#include <string_view>

namespace slotmesh::admin {

// A digest of the places and digits of those numbers, or 0 if there are none. A double's spelling
// with 17 digits, such as 0.10000000000000001 for 0.1, does not count. REQUIRES: valid JSON.
uint64_t HashOfExcessDigits(std::string_view json);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_EXCESS_DIGITS_H_
