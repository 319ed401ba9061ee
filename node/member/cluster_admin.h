// admin::ClusterControl over the engine thread: each call is posted there and waited for.
#ifndef SLOTMESH_NODE_MEMBER_CLUSTER_ADMIN_H_
#define SLOTMESH_NODE_MEMBER_CLUSTER_ADMIN_H_

#include <functional>
#include <memory>

#include "admin/view/cluster_control.h"
#include "boost/asio/io_context.hpp"
#include "functions/cluster_libraries.h"
#include "gossip/bus/auth.h"
#include "modules/modules.h"
#include "node/cluster/commands/cluster_family.h"
#include "node/cluster/serving/cluster_state.h"
#include "node/engine/engine.h"
#include "node/load/load_reports.h"
#include "node/member/event_causes.h"
#include "node/process/log_ring.h"

namespace slotmesh::node {

class ClusterAdmin : public admin::ClusterControl {
 public:
  struct Environment {
    boost::asio::io_context& io;  // The engine's.
    Engine& engine;
    LogRing& log;
    bus::Authenticator& auth;  // For questions to other members.
    LoadReports& load;
    EventCauses& causes;
    // Begins to end the process, to start it anew; an error if it cannot be. Engine thread.
    std::function<absl::Status()> restart;
    // Returns the current view. Called on the engine thread, and only after SetFamily().
    std::function<admin::ClusterView()> build_view;
    // Makes this node's reports carry HealthReport::ordinal_limit. Engine thread.
    std::function<void(uint32_t)> report_scale_down;
    // Begins ClusterControl::CloseBus. Engine thread.
    std::function<void(ControlLink::Done)> close_bus;
    uint64_t seed = 0;
  };

  static std::unique_ptr<ClusterAdmin> Make(const Environment& environment);

  // Makes running and later calls fail without waiting for the engine, which has stopped.
  virtual void Stop() = 0;

  // The service starts before there is a state: until then every call is UNAVAILABLE.
  virtual void SetFamily(const ClusterFamily* family) = 0;
  // `shared` is null where the node decides alone. Borrowed; engine thread.
  virtual void SetLibraries(const functions::Functions* functions,
                            functions::ClusterLibraries* shared) = 0;
  // Borrowed; engine thread.
  virtual void SetModules(const modules::Modules& modules) = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_CLUSTER_ADMIN_H_
