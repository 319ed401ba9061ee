// A query by label, such as TS.MRANGE. Each node that takes part parses the words itself.
//
// A request borrows the words that it was parsed from. Pure.
#ifndef SLOTMESH_NODE_COMMANDS_TIMESERIES_LABEL_REQUEST_H_
#define SLOTMESH_NODE_COMMANDS_TIMESERIES_LABEL_REQUEST_H_

#include <cstdint>
#include <optional>
#include <string_view>

#include "absl/status/statusor.h"
#include "node/commands/timeseries/range_words.h"
#include "node/resp/args.h"
#include "node/timeseries/label_filter.h"

namespace slotmesh::node::timeseries {

// The numbers are sent between nodes.
enum class LabelCommand : uint8_t {
  kQueryIndex = 0,
  kMGet = 1,
  kMRange = 2,
  kMRevRange = 3,
  kQueryLabels = 4,
  kLast = kQueryLabels
};

struct LabelRequest {
  struct Grouping {
    std::string_view label;
    Aggregator reducer;
  };

  // False if the reply has only the names of series or of labels.
  bool reads_samples() const {
    return command != LabelCommand::kQueryIndex && command != LabelCommand::kQueryLabels;
  }

  LabelCommand command;
  LabelFilter filter = {};
  RangeRequest range = {};  // TS.MGET uses only `latest`.
  bool with_labels = false;
  Args selected_labels = {};
  bool excludes_empty = false;
  std::optional<Grouping> grouping = {};
  std::optional<std::string_view> values_of = {};  // For TS.QUERYLABELS VALUES.
};

// The words follow the command's name, which is `name`.
absl::StatusOr<LabelRequest> ParseLabelRequest(LabelCommand command, std::string_view name,
                                               Args words);

}  // namespace slotmesh::node::timeseries

#endif  // SLOTMESH_NODE_COMMANDS_TIMESERIES_LABEL_REQUEST_H_
