// The directives of sketches and time series that need their own checks. For the table in
// directives.cc only.
#ifndef SLOTMESH_NODE_CONFIG_EXTENSION_FIELDS_H_
#define SLOTMESH_NODE_CONFIG_EXTENSION_FIELDS_H_

#include <string>
#include <string_view>

#include "node/config/directives.h"

namespace slotmesh::node::fields {

std::string GetChunkSize(const Config& config);
absl::Status SetChunkSize(DirectiveWords words, bool append, Config* config);
std::string GetIgnoredDifference(const Config& config);
absl::Status SetIgnoredDifference(DirectiveWords words, bool append, Config* config);
std::string GetErrorRate(const Config& config);
absl::Status SetErrorRate(DirectiveWords words, bool append, Config* config);

inline constexpr SpecialField kErrorRate = {&GetErrorRate, &SetErrorRate, nullptr};
inline constexpr SpecialField kChunkSize = {&GetChunkSize, &SetChunkSize, nullptr};
inline constexpr SpecialField kIgnoredDifference = {&GetIgnoredDifference, &SetIgnoredDifference,
                                                    nullptr};

// Returns null, or the reason for refusing the text.
const char* CompactionPolicy(std::string_view text);

}  // namespace slotmesh::node::fields

#endif  // SLOTMESH_NODE_CONFIG_EXTENSION_FIELDS_H_
