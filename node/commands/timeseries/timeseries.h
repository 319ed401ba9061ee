// The TS. commands of Redis 8.8 and 8.10. node/timeseries/series.h has their type. Engine thread
// only.
#ifndef SLOTMESH_NODE_COMMANDS_TIMESERIES_TIMESERIES_H_
#define SLOTMESH_NODE_COMMANDS_TIMESERIES_TIMESERIES_H_

#include <string_view>

#include "absl/types/span.h"
#include "node/commands/timeseries/label_request.h"
#include "node/registry/command_spec.h"

namespace slotmesh::node::timeseries {

inline constexpr std::string_view kModuleName = "timeseries";

// Answers the commands that find series by their labels, in the whole cluster.
class LabelQueries {
 public:
  // The words follow the command's name.
  virtual void Run(CommandContext& ctx, LabelCommand command, Args words) = 0;

 protected:
  ~LabelQueries() = default;
};

// The handlers expect a LabelQueries as their family's state.
absl::Span<const CommandSpec> TimeSeriesCommands();

}  // namespace slotmesh::node::timeseries

#endif  // SLOTMESH_NODE_COMMANDS_TIMESERIES_TIMESERIES_H_
