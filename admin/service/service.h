// The Admin service over a ClusterControl. The bus's gRPC server offers it to callers that prove
// the cluster's secret. SERVERADMIN offers it to users, within their rights.
//
// Each call occupies its caller's thread for as long as it runs. One change in several steps runs
// at a time. Thread-safe. Must outlive the gRPC server.
#ifndef SLOTMESH_ADMIN_SERVICE_SERVICE_H_
#define SLOTMESH_ADMIN_SERVICE_SERVICE_H_

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/load/events.h"
#include "admin/view/cluster_control.h"
#include "admin/view/config_control.h"
#include "admin/view/rehearsal.h"
#include "admin/view/urgent_control.h"
#include "gossip/bus/auth.h"
#include "gossip/bus/frame.h"

namespace grpc {
class Service;
}

namespace slotmesh::admin {

inline constexpr int kAdminCallsMax = 32;  // On the bus at a time.
inline constexpr absl::Duration kWatchEveryMin = absl::Milliseconds(100);
inline constexpr size_t kLogLinesMax = 10'000;

struct AdminServiceOptions {
  std::function<bus::Sender()> self;  // Who answers; any thread.
  std::function<absl::Time()> now;
  std::function<void(absl::Duration)> sleep;
  // Outlives the service. Null: ClusterControl supplies the view, and the rest is UNIMPLEMENTED.
  UrgentControl* urgent = nullptr;
  ConfigControl* config = nullptr;  // Outlives the service. Null: its RPCs are UNIMPLEMENTED.
  // Returns why the node would not start again. It may block. Any thread calls these two.
  std::function<absl::Status()> check_restart = [] { return absl::OkStatus(); };
  std::function<void(const std::string&)> log = [](const std::string&) {};
  // Any thread calls it. Null: DryRun is UNIMPLEMENTED.
  std::function<Rehearsal(const Rehearsal::OnStep&)> rehearse = nullptr;
};

// The other end of one call, on either transport.
struct AdminCaller {
  Actor actor;
  std::string subcommand;  // Of `slotmesh`, as the caller states it. May be empty.
  // Others get no digests of credentials, with which they could test guesses.
  bool is_administrator = true;
  std::function<bool()> has_gone;
  // Passes on a serialised reply, and may block. Returns false if the caller has gone.
  std::function<bool(std::string)> send;
};

class AdminService {
 public:
  virtual ~AdminService() = default;
  virtual grpc::Service* service() = 0;
  // Runs the RPC `method`, such as "Status". REQUIRES: the caller has its RightsFor().
  virtual absl::Status Run(std::string_view method, const std::string& request,
                           const AdminCaller& caller) = 0;
  // Ends running Watch and Logs streams and changes soon, so that the server can shut down.
  virtual void Stop() = 0;
};

// The commands that a user must be allowed to run for this request, named as in ACL rules. Never
// empty. UNIMPLEMENTED for an unknown method.
absl::StatusOr<std::vector<std::string>> RightsFor(std::string_view method,
                                                   const std::string& request);

// `control` and `auth` outlive the service.
std::unique_ptr<AdminService> MakeAdminService(ClusterControl* control, bus::Authenticator* auth,
                                               AdminServiceOptions options);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_SERVICE_SERVICE_H_
