// The operator's folder of a cluster, and the profile that points to it.
//
// The folder holds the inventory, the CA's key and the passwords. All other files in it follow from
// the inventory. Calls block on the disk. Thread-compatible.
#ifndef SLOTMESH_ADMIN_SETUP_CLUSTER_FOLDER_H_
#define SLOTMESH_ADMIN_SETUP_CLUSTER_FOLDER_H_

#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/setup/inventory.h"
#include "admin/view/address.h"

namespace slotmesh::admin::setup {

class ClusterFolder {
 public:
  // REQUIRES: `path` is absolute.
  explicit ClusterFolder(std::filesystem::path path) : path_(std::move(path)) {}

  const std::filesystem::path& path() const { return path_; }
  std::string File(const std::string& name) const { return path_ / name; }
  std::string BundleFile(const Host& host) const { return File(host.name() + ".bundle"); }

  bool HasInventory() const;
  absl::StatusOr<Inventory> ReadInventory() const;
  // Writes the passwords and the key unless they are empty, then the inventory, then all that
  // follows from it. A repeated call completes an interrupted one.
  absl::Status Write(const Inventory& inventory, const Passwords& passwords,
                     const std::string& ca_key) const;

  std::string ProfileText(const Inventory& inventory) const;
  // Writes targets.yml with these HTTP ports. Also writes prometheus.yml and alerts.yml, unless the
  // operator has edited them. Returns lines for the operator, or an empty text.
  absl::StatusOr<std::string> WritePrometheusFiles(const Inventory& inventory,
                                                   const std::vector<HostPort>& targets) const;

 private:
  std::filesystem::path path_;
};

// Takes ca.crt from `folder`, and NAME.crt and NAME.key for "operator" and for each host that has
// no certificate yet. INVALID_ARGUMENT names the first file that is missing or unsuitable.
absl::Status TakeMissingCertificates(const std::filesystem::path& folder, absl::Time now,
                                     Inventory* inventory);

}  // namespace slotmesh::admin::setup

#endif  // SLOTMESH_ADMIN_SETUP_CLUSTER_FOLDER_H_
