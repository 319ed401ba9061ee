// Owns the Admin service of a member, and the three controls by which it reaches the engine.
//
// The bus needs the service when it opens, so the parts that need the bus are attached later.
// Engine thread only, but any thread may use what the accessors return. Borrows all arguments.
#ifndef SLOTMESH_NODE_MEMBER_ADMINISTRATION_H_
#define SLOTMESH_NODE_MEMBER_ADMINISTRATION_H_

#include <atomic>
#include <cstdint>
#include <memory>

#include "admin/service/service.h"
#include "node/cluster/driver/control_driver.h"
#include "node/cluster/serving/synced_writes.h"
#include "node/member/cluster_admin.h"
#include "node/member/cluster_observer.h"
#include "node/member/config_admin.h"
#include "node/member/copy_keeper.h"
#include "node/member/member_environment.h"
#include "node/member/own_proposals.h"
#include "node/member/rehearsals.h"
#include "node/member/urgent_admin.h"
#include "node/member/user_calls.h"

namespace slotmesh::node {

class Administration {
 public:
  Administration(const MemberEnvironment& env, bus::Authenticator& auth,
                 const ClusterFamily& family, slots::BootId boot, uint64_t seed);

  // Call before the engine's event loop runs.
  void Attach(ControlDriver& driver, ClusterObserver& observer, MemberConfig& shared,
              MemberEvents& events, SyncedWrites& synced_writes, OwnProposals& own_proposals,
              CopyKeeper& copy_keeper);
  // Call several times a second, also while a script is busy.
  void Tick() {
    urgent_.Tick();
    user_calls_.Tick();
  }
  // Ends all calls. Call when the event loop has ended, before the attached parts are destroyed.
  void Stop();

  admin::AdminService& service() { return *service_; }
  UserCalls& user_calls() { return user_calls_; }  // Engine thread only.
  ClusterAdmin& control() { return *control_; }
  EventCauses& causes() { return causes_; }

 private:
  admin::AdminServiceOptions ServiceOptions(slots::BootId boot);
  void CloseBus(bool only_if_open, const ControlLink::Done& done);

  const MemberEnvironment& env_;
  const bus::Authenticator& auth_;
  std::atomic<ControlDriver*> driver_ = nullptr;  // The service's threads read it.
  ClusterObserver* observer_ = nullptr;
  MemberConfig* shared_ = nullptr;
  MemberEvents* events_ = nullptr;
  SyncedWrites* synced_writes_ = nullptr;
  OwnProposals* own_proposals_ = nullptr;
  CopyKeeper* copy_keeper_ = nullptr;
  EventCauses causes_;
  const std::unique_ptr<ClusterAdmin> control_;
  UrgentAdmin urgent_;
  ConfigAdmin config_;
  const RehearsedMember rehearsed_;
  const std::unique_ptr<admin::AdminService> service_;
  UserCalls user_calls_{env_, *service_};
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_ADMINISTRATION_H_
