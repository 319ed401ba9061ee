// Reads a reply to ACL LIST as `slotmesh call` and redis-cli print it. A pure function.
#ifndef SLOTMESH_ADMIN_CLI_ACL_LISTING_H_
#define SLOTMESH_ADMIN_CLI_ACL_LISTING_H_

#include <string>
#include <string_view>

namespace slotmesh::admin {

// Removes the numbers and quotes of such a reply, and the prompts around it. All other lines stay
// as they are and keep their numbers, so that the node reports their errors.
std::string AclFileOf(std::string_view text);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_ACL_LISTING_H_
