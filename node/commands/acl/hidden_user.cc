#include "node/commands/acl/hidden_user.h"

#include <algorithm>
#include <string>

namespace slotmesh::node {
namespace {

bool AcceptsAllPasswordsOf(const AclUser& user, const AclUser& other) {
  const auto is_known = [&user](const std::string& hash) {
    return std::ranges::contains(user.password_hashes(), hash);
  };
  return user.needs_no_password() ||
         (!other.needs_no_password() && std::ranges::all_of(other.password_hashes(), is_known));
}

std::string DescribeRights(AclUser user) {
  user.Apply("resetpass").IgnoreError();
  return user.Describe();
}

}  // namespace

HiddenDifference CompareHiddenUser(const AclUser& own, const AclUser* shared) {
  if (shared == nullptr || !shared->enabled()) {
    return own.enabled() ? HiddenDifference::kRevoked : HiddenDifference::kNone;
  }
  if (!own.enabled()) return HiddenDifference::kDisabled;
  if (!AcceptsAllPasswordsOf(*shared, own)) return HiddenDifference::kPassword;
  const bool same = DescribeRights(own) == DescribeRights(*shared);
  return same ? HiddenDifference::kNone : HiddenDifference::kRules;
}

}  // namespace slotmesh::node
