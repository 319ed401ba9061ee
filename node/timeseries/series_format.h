// The stored format of a time series, which is that of RedisTimeSeries. docs/internals/formats.md
// lists its items. Thread-safe.
#ifndef SLOTMESH_NODE_TIMESERIES_SERIES_FORMAT_H_
#define SLOTMESH_NODE_TIMESERIES_SERIES_FORMAT_H_

#include <memory>

#include "node/records/record_format.h"

namespace slotmesh::node::timeseries {

// Writes version 9, as Redis 8.6 and later do.
RecordFormat SeriesFormat();
// Also for versions 7 and 8, from RedisTimeSeries 1.8 to Redis 8.4. Null for any other.
std::unique_ptr<ValueLoader> NewSeriesLoader(int version);

}  // namespace slotmesh::node::timeseries

#endif  // SLOTMESH_NODE_TIMESERIES_SERIES_FORMAT_H_
