// Reads the secret and the users with which this node would start now.
//
// A value of the command line stays as it was. So do the values of a file that has an error, or
// whose relative paths do not resolve in the node's directory. Engine thread only. Refresh() parses
// the configuration file each time, and the ACL file only when it has changed.
#ifndef SLOTMESH_NODE_CLUSTER_SHARED_OWN_FILES_H_
#define SLOTMESH_NODE_CLUSTER_SHARED_OWN_FILES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "node/acl/user.h"
#include "node/config/config_store.h"

namespace slotmesh::node {

class OwnFiles {
 public:
  // Borrows both. REQUIRES: the node has just read its files.
  OwnFiles(const ConfigStore& settings, const AclEnvironment& environment);

  // Returns true if secret() or users() may have changed. Both are empty before the first call.
  bool Refresh();
  const std::string& secret() const { return lines_.secret; }
  const std::vector<AclUser>& users() const { return users_; }

 private:
  struct Lines {
    std::string secret;
    std::string password;
    std::vector<std::vector<std::string>> users;
    friend bool operator==(const Lines&, const Lines&) = default;
  };

  std::optional<Lines> ReadConfigFile() const;
  bool RefreshLines();
  bool RefreshAclFile();
  void DeclareUsers();

  const ConfigStore& settings_;
  const AclEnvironment& environment_;
  const Lines at_start_;
  const std::optional<Lines> file_at_start_;
  std::optional<Lines> file_;  // From the last read that succeeded.
  Lines lines_;
  std::tuple<int64_t, int64_t, int64_t> acl_stamp_;  // The ACL file's change time and size.
  std::vector<AclUser> users_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_SHARED_OWN_FILES_H_
