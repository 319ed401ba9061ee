// Adds and deletes samples, and carries the change into the targets of the series' rules.
//
// A target is a key that the request does not name. Each function first passes all such keys
// through their guard (node/commands/common/linked_keys.h), so after an error nothing has changed.
// The journal needs only the request, because every copy has the same rules. Engine thread only.
#ifndef SLOTMESH_NODE_COMMANDS_TIMESERIES_SAMPLE_WRITES_H_
#define SLOTMESH_NODE_COMMANDS_TIMESERIES_SAMPLE_WRITES_H_

#include <cstdint>
#include <memory>
#include <optional>

#include "absl/status/statusor.h"
#include "node/engine/command_context.h"
#include "node/engine/saved_part.h"
#include "node/timeseries/series.h"

namespace slotmesh::node::timeseries {

struct AddedSample {
  Timestamp time;  // For the reply: the sample's, or the latest one if it was ignored.
  bool ignored;
};

// `policy` overrides that of the series. `found` is invalid afterwards.
absl::StatusOr<AddedSample> AddSample(CommandContext& ctx, const HashedKey& key, Series& found,
                                      Sample sample, std::optional<DuplicatePolicy> policy);
// The CommandSpec::save_part of the rows that call AddSample(), which saves what it changes itself.
std::unique_ptr<SavedPart> SavedWithEachSample(const PartRequest& request);

// Returns the number of deleted samples. `found` is invalid afterwards.
absl::StatusOr<uint64_t> DeleteSamples(CommandContext& ctx, const HashedKey& key, Series& found,
                                       TimeRange range);

}  // namespace slotmesh::node::timeseries

#endif  // SLOTMESH_NODE_COMMANDS_TIMESERIES_SAMPLE_WRITES_H_
