#include "node/extensions/families.h"

#include "node/commands/json/json.h"
#include "node/commands/sketches/sketches.h"
#include "node/json/json_type.h"
#include "node/sketches/sketch_types.h"
#include "node/timeseries/series.h"

namespace slotmesh::node {

std::vector<ExtensionFamily> ExtensionFamilies(timeseries::LabelQueries* label_queries) {
  return {
      {.module = "ReJSON",
       .enabled = &Config::builtin_json,
       .types = {&JsonType()},
       .commands = {JsonCommands()},
       .categories = Acl::kJson},
      {.module = "bf",
       .enabled = &Config::builtin_sketches,
       .types = {SketchTypes().begin(), SketchTypes().end()},
       .commands = SketchCommands(),
       .categories = Acl::kBloom | Acl::kCuckoo | Acl::kCms | Acl::kTopK | Acl::kTDigest,
       .directives = {"bf-error-rate", "bf-initial-size", "bf-expansion-factor", "cf-bucket-size",
                      "cf-initial-size", "cf-max-iterations", "cf-expansion-factor",
                      "cf-max-expansions"}},
      {.module = timeseries::kModuleName,
       .enabled = &Config::builtin_timeseries,
       .types = {&timeseries::SeriesType()},
       .commands = {timeseries::TimeSeriesCommands()},
       .categories = Acl::kTimeSeries,
       .directives = {"ts-retention-policy", "ts-chunk-size-bytes", "ts-duplicate-policy",
                      "ts-ignore-max-time-diff", "ts-ignore-max-val-diff", "ts-compaction-policy",
                      "ts-encoding", "ts-num-threads", "ts-libmr-protocol", "ts-topology-events"},
       .state = label_queries},
  };
}

const ExtensionTypes& AllExtensionTypes() {
  static const ExtensionTypes kTypes = [] {
    ExtensionTypes types;
    for (const ExtensionFamily& family : ExtensionFamilies())
      types.insert(types.end(), family.types.begin(), family.types.end());
    return types;
  }();
  return kTypes;
}

}  // namespace slotmesh::node
