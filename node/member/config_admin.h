// admin::ConfigControl over the engine thread: each call is posted there and waited for.
#ifndef SLOTMESH_NODE_MEMBER_CONFIG_ADMIN_H_
#define SLOTMESH_NODE_MEMBER_CONFIG_ADMIN_H_

#include <functional>

#include "admin/view/config_control.h"
#include "node/cluster/serving/cluster_state.h"
#include "node/cluster/shared/member_config.h"
#include "node/member/engine_executor.h"
#include "node/member/events/event_causes.h"

namespace slotmesh::node {

class ConfigAdmin : public admin::ConfigControl {
 public:
  // The functions run on the engine thread.
  struct Environment {
    Engine& engine;
    const ConfigStore& settings;
    EngineExecutor& executor;
    EventCauses& causes;
    std::function<MemberConfig&()> config;
    std::function<ClusterState&()> state;
    // Makes the members agree on a secret for the bus, if they need one and have none.
    std::function<void(ControlLink::Done)> close_open_bus;
    bool bus_is_exposed = false;
  };

  explicit ConfigAdmin(Environment environment) : env_(std::move(environment)) {}

  absl::StatusOr<admin::ConfigReport> Report(bool with_users) override;
  absl::StatusOr<SharedOutcome> Change(std::vector<SharedEdit> edits) override;
  absl::Status AwaitApplied() override;
  absl::Status RequireModule(const admin::ConfigReport::Module& module, bool released) override;
  bool IsBusExposed() const override { return env_.bus_is_exposed; }

 private:
  const Environment env_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_CONFIG_ADMIN_H_
