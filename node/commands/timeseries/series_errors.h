// The errors of the TS. commands that several of them give. The texts are those of RedisTimeSeries.
// Pure.
#ifndef SLOTMESH_NODE_COMMANDS_TIMESERIES_SERIES_ERRORS_H_
#define SLOTMESH_NODE_COMMANDS_TIMESERIES_SERIES_ERRORS_H_

#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "node/resp/errors.h"

namespace slotmesh::node::timeseries {

inline constexpr std::string_view kNoSeries = "ERR TSDB: the key does not exist";
inline constexpr std::string_view kNotASeries =
    "ERR WRONGTYPE Operation against a key holding the wrong kind of value";
inline constexpr std::string_view kBadTimestamp = "ERR TSDB: invalid timestamp";

// Replied as "ERR TSDB: " and the text.
inline absl::Status SeriesError(std::string_view text) {
  return absl::InvalidArgumentError(std::string("TSDB: ").append(text));
}
// `command` is the row's name.
inline absl::Status ArityError(std::string_view command) { return WireStatus(WrongArity(command)); }

}  // namespace slotmesh::node::timeseries

#endif  // SLOTMESH_NODE_COMMANDS_TIMESERIES_SERIES_ERRORS_H_
