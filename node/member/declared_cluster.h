// Runs the reconciler of a declared cluster (admin/declared/reconciler.h) on a thread of its own.
//
// The thread reaches the engine only through ClusterControl and posted tasks. Create and destroy
// the object on the engine thread.
#ifndef SLOTMESH_NODE_MEMBER_DECLARED_CLUSTER_H_
#define SLOTMESH_NODE_MEMBER_DECLARED_CLUSTER_H_

#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "absl/status/status.h"
#include "absl/synchronization/notification.h"
#include "admin/declared/declaration.h"
#include "admin/declared/forming.h"
#include "admin/view/cluster_control.h"
#include "gossip/bus/auth.h"
#include "node/config/config.h"
#include "slots/base/clock.h"

namespace slotmesh::node {

admin::Declaration DeclarationOf(const Config& config);

// INVALID_ARGUMENT if a size is declared, but a directive that it needs is missing.
absl::Status CheckDeclaration(const Config& config);

class DeclaredCluster {
 public:
  // Everything here outlives the DeclaredCluster.
  struct Environment {
    admin::ClusterControl& control;
    bus::Authenticator& auth;
    Clock& clock;
    // Called on the reconciler's thread, as Reconciler::Environment::on_activity.
    std::function<void(const std::string&)> on_activity;
    // Called on that thread if a formed seed has only a shared password (SAFETY 56).
    std::function<void()> on_password_notice;
  };

  DeclaredCluster(Environment environment, const Config& config);
  // Waits for the running call to another node, which takes at most admin::kPeerCallTimeout.
  ~DeclaredCluster();
  DeclaredCluster(const DeclaredCluster&) = delete;
  DeclaredCluster& operator=(const DeclaredCluster&) = delete;

  // Takes up changed directives.
  void Follow(const Config& config);

 private:
  void Run();
  admin::Survey ResolveSeeds();
  admin::Survey TakeSurvey();
  void AskForSharedPassword(const admin::Survey& survey) const;

  const Environment env_;
  absl::Notification stop_;
  std::mutex mutex_;  // Guards the next two.
  admin::Declaration declared_;
  std::vector<std::string> seeds_;
  std::thread thread_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_DECLARED_CLUSTER_H_
