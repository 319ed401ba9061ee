// Finds series and their linked keys. Engine thread only. What is found is borrowed from the
// database.
#ifndef SLOTMESH_NODE_COMMANDS_TIMESERIES_SERIES_LOOKUP_H_
#define SLOTMESH_NODE_COMMANDS_TIMESERIES_SERIES_LOOKUP_H_

#include <optional>
#include <string_view>

#include "absl/status/statusor.h"
#include "node/commands/common/lookup.h"
#include "node/engine/command_context.h"
#include "node/timeseries/series.h"

namespace slotmesh::node::timeseries {

// Null unless the entry exists and is a series.
inline const Series* SeriesIn(const Entry* entry) {
  return entry != nullptr && Holds<Series>(*entry) ? static_cast<const Series*>(entry->object())
                                                   : nullptr;
}
// Null unless the key is a series.
inline Series* FindSeriesToWrite(CommandContext& ctx, const HashedKey& key) {
  return const_cast<Series*>(SeriesIn(ctx.db().FindWrite(key, ctx.now_ms()).entry));
}

// These three reply with an error for any other key, and return null.
const Series* SeriesOrError(CommandContext& ctx, const Entry* entry);
const Series* SeriesToRead(CommandContext& ctx, const HashedKey& key);
Series* SeriesToWrite(CommandContext& ctx, const HashedKey& key);

// A series where it is stored. Its methods change no key, so they also work outside a command.
struct StoredSeries {
  // False if the link to that key does not count. While the other key may be on another node, the
  // link counts.
  bool HasTarget(const Rule& rule) const;
  bool HasSource() const;

  // With `latest`, these include the open bucket of the source's rule. They then fail with
  // TRYAGAIN, as a FailedPrecondition, while the source may be on another node.
  absl::StatusOr<SampleView> View(bool latest) const;
  absl::StatusOr<std::optional<Sample>> LastSample(bool latest) const;

  const Engine& engine;
  const Database& db;
  const HashedKey& key;
  const Series& series;
};

// For a write that depends on which links of the series count. It removes the linked keys that
// have expired, so that all copies decide alike. The caller must look its series up again.
Verdict SettleLinks(CommandContext& ctx, const HashedKey& key, const Series& series);
// The series that a link leads to, or null. REQUIRES: SettleLinks().
const Series* LinkedSeries(CommandContext& ctx, const HashedKey& own, std::string_view name);

}  // namespace slotmesh::node::timeseries

#endif  // SLOTMESH_NODE_COMMANDS_TIMESERIES_SERIES_LOOKUP_H_
