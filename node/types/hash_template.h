// Loads the template hashes of Redis 8.10 as ordinary hashes. Such a hash stores only its values,
// in the order of a list of field names that it shares with other hashes.
//
//   kHashTemplateListpack     names, listpack
//   kHashTemplateListpackRef  listpack
//   kHashTemplateArray        names, a string for each value
//   kHashTemplateArrayRef     template id, a string for each value
//
// The listpack holds the template's id and then the values. The names are either 0 and a listpack,
// or 1, their number and a string each. The format is that of Redis's pull request 15364.
//
// Thread-safe (pure).
#ifndef SLOTMESH_NODE_TYPES_HASH_TEMPLATE_H_
#define SLOTMESH_NODE_TYPES_HASH_TEMPLATE_H_

#include "absl/status/statusor.h"
#include "node/codec/rdb_format.h"
#include "node/codec/rdb_reader.h"
#include "node/types/type_settings.h"
#include "node/types/value_type.h"

namespace slotmesh::node {

// See LoadValue. The forms with a reference need the templates of reader.file().
absl::StatusOr<Object*> LoadTemplateHash(RdbType form, RdbReader& reader,
                                         const TypeSettings& settings);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_TYPES_HASH_TEMPLATE_H_
