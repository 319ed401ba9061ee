// Collects the users and directives that `slotmesh check` compares between members.
//
// Engine thread only. The cost is linear in the size of the users' rules.
#ifndef SLOTMESH_NODE_MEMBER_MEMBER_SETTINGS_H_
#define SLOTMESH_NODE_MEMBER_MEMBER_SETTINGS_H_

#include <string>
#include <string_view>
#include <vector>

#include "admin/view/urgent_control.h"
#include "node/config/config_store.h"
#include "node/engine/access_control.h"

namespace slotmesh::node {

// `secret` keys the digests of passwords, so that nobody can test a guess against them without it.
// If it is empty, the result says nothing about passwords.
admin::MemberSettings GatherMemberSettings(const ConfigStore& settings, const AccessControl& access,
                                           std::string_view secret);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_MEMBER_SETTINGS_H_
