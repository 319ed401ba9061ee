// DUMP payloads of time series, whose compaction rules need care in a copy. Pure.
#ifndef SLOTMESH_ADMIN_WRITER_SERIES_PAYLOAD_H_
#define SLOTMESH_ADMIN_WRITER_SERIES_PAYLOAD_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/resp/reply_reader.h"
#include "node/timeseries/aggregation.h"

namespace slotmesh::admin {

// Looks only at the payload's start.
bool IsSeriesPayload(std::string_view payload);

// The source and the rules of a series, which RedisTimeSeries leaves out of DUMP.
struct SeriesLinks {
  struct Rule {
    std::string target;
    node::timeseries::Aggregator aggregator;
    node::timeseries::Buckets buckets;
  };

  // Nothing for a malformed reply to TS.INFO.
  static std::optional<SeriesLinks> FromInfo(const node::ReplyValue& info);
  bool empty() const { return !source && rules.empty(); }

  std::optional<std::string> source = {};
  std::vector<Rule> rules = {};
};

struct LinkedPayload {
  bool had_links = false;
  // The target of an added rule whose open bucket may have had samples that have expired.
  std::optional<std::string> incomplete_target = {};
};
// Gives the payload exactly these links. An added rule takes its open bucket from the samples. A
// payload that cannot be read stays as it is.
LinkedPayload SetSeriesLinks(std::string_view key, const SeriesLinks& links, std::string* payload);

// The other key of a rule that cannot work in a cluster, because that key has another slot.
std::optional<std::string> LinkToOtherSlot(std::string_view key, std::string_view payload);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_WRITER_SERIES_PAYLOAD_H_
