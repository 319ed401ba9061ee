// Derives the words of FT.CREATE from the RESP2 reply to FT.INFO of RediSearch, valkey-search or
// slotmesh. An unknown option of a field or a definition is an error. Pure.
#ifndef SLOTMESH_ADMIN_IMPORT_INDEX_INFO_H_
#define SLOTMESH_ADMIN_IMPORT_INDEX_INFO_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/resp/reply_reader.h"

namespace slotmesh::admin {

// Returns the words in their stored form. An error names what built-in search does not support.
absl::StatusOr<std::vector<std::string>> DefinitionOfInfo(const std::string& name,
                                                          const node::ReplyValue& info);

// The memory of the index. 0 if the reply has no plausible size.
uint64_t BytesOfInfo(const node::ReplyValue& info);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_INDEX_INFO_H_
