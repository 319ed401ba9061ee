// The configuration files of a machine's nodes.
//
// PORT.conf includes machine.conf and then cluster.conf. The tool owns machine.conf and the
// certificates, and replaces them unless somebody has edited them. It only creates the other two,
// which then belong to the operator and to CONFIG REWRITE.
//
// Calls block on the disk. Thread-compatible.
#ifndef SLOTMESH_ADMIN_SETUP_MACHINE_FILES_H_
#define SLOTMESH_ADMIN_SETUP_MACHINE_FILES_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/setup/setup.pb.h"
#include "slots/base/strings.h"

namespace slotmesh::admin::setup {

// The defaults are the folders of the Debian package. All paths are absolute.
struct MachinePaths {
  static MachinePaths AllIn(const std::string& folder) { return {folder, folder, folder}; }

  std::string record() const { return settings + "/machine.json"; }
  std::string generated() const { return settings + "/machine.conf"; }
  std::string shared() const { return settings + "/cluster.conf"; }
  std::string ca() const { return settings + "/machine-ca.crt"; }
  // One file has the certificate and its key, so that a node never reloads half of a renewal.
  std::string identity() const { return settings + "/machine.pem"; }
  std::string ConfigOf(uint16_t port) const { return StrCat(settings, "/", port, ".conf"); }
  std::string DataOf(uint16_t port) const { return StrCat(data, "/", port); }
  std::string PidFileOf(uint16_t port) const { return DataOf(port) + "/node.pid"; }
  std::string LogOf(uint16_t port) const { return StrCat(logs, "/", port, ".log"); }

  std::string settings = "/etc/slotmesh";
  std::string data = "/var/lib/slotmesh";
  std::string logs = "/var/log/slotmesh";
};

// Equal shards grow alike, so the nodes of a machine get different values of this setting. They
// then do not rewrite their append-only files together.
inline constexpr char kStaggeredSetting[] = "auto-aof-rewrite-percentage";
// True if the tool gives some node this value of kStaggeredSetting.
bool IsStaggeredValue(std::string_view value);

struct FileText {
  std::string path;
  std::string text;
};

// The result has no nodes if the machine has no installation.
absl::StatusOr<Installation> ReadInstallation(const MachinePaths& paths);

// The text of machine.conf. Pure.
std::string GeneratedSettings(const MachinePaths& paths, const Installation& installation);

// Returns the files that are missing or outdated, and notes their checksums in *next.
// FAILED_PRECONDITION if the change would overwrite an edit, take over a node that was set up by
// hand, or abandon a node of `current`.
absl::StatusOr<std::vector<FileText>> PlanFiles(const MachinePaths& paths,
                                                const Installation& current, Installation* next);
// Creates the folders, and writes the record and `files`. A repeated plan and call complete an
// interrupted one.
absl::Status InstallFiles(const MachinePaths& paths, const Installation& installation,
                          const std::vector<FileText>& files);

}  // namespace slotmesh::admin::setup

#endif  // SLOTMESH_ADMIN_SETUP_MACHINE_FILES_H_
