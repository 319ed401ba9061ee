// The two controls of an admin::Rehearsal. Each borrows the member, and serves one dry run.
#ifndef SLOTMESH_NODE_MEMBER_REHEARSALS_H_
#define SLOTMESH_NODE_MEMBER_REHEARSALS_H_

#include <functional>
#include <memory>

#include "admin/view/rehearsal.h"
#include "gossip/bus/auth.h"
#include "node/cluster/commands/cluster_family.h"
#include "node/cluster/shared/member_config.h"
#include "node/member/member_environment.h"

namespace slotmesh::node {

// Tasks for the engine thread copy this, because they may run after a rehearsal has timed out.
struct RehearsedMember {
  const MemberEnvironment& env;
  const ClusterFamily& family;
  bus::Authenticator& auth;
  admin::ClusterControl& control;  // A rehearsal only reads from these two.
  admin::ConfigControl& config;
  std::function<const MemberConfig&()> shared;  // Engine thread.
};

std::unique_ptr<admin::ClusterControl> RehearseCluster(const RehearsedMember& member,
                                                       const admin::Rehearsal::OnStep& would);
std::unique_ptr<admin::ConfigControl> RehearseConfig(const RehearsedMember& member,
                                                     const admin::Rehearsal::OnStep& would);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_REHEARSALS_H_
