// The cluster or server that a restore fills. Thread-compatible. Calls block.
#ifndef SLOTMESH_ADMIN_RESTORE_RESTORE_TARGET_H_
#define SLOTMESH_ADMIN_RESTORE_RESTORE_TARGET_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/repository/records.h"
#include "admin/resp/backup_calls.h"
#include "admin/resp/layout.h"
#include "admin/session/session.h"
#include "admin/writer/writer.h"
#include "slots/whole_slots.h"

namespace slotmesh::admin {

class RestoreTarget {
 public:
  struct Environment {
    ClusterWriter::Environment cluster;
    std::function<absl::StatusOr<Session>()> connect;  // To the cluster's Admin service.
  };

  // Borrows `environment`.
  explicit RestoreTarget(const Environment& environment)
      : env_(environment),
        writer_(environment.cluster),
        finder_(env_.cluster.member, env_.cluster.open) {}

  // Call before the other methods.
  absl::Status Inspect();

  const ClusterWriter::Environment& cluster() const { return env_.cluster; }
  // False for a standalone server and for a single port.
  bool clustered() const { return clustered_; }
  // As of Inspect(). Absent for a single port, an older release and another server.
  const std::optional<Layout>& layout() const { return layout_; }
  const absl::Status& why_no_layout() const { return why_no_layout_; }
  bool takes_whole_databases() const { return layout_.has_value() && layout_->clustered; }
  bool HasDatabase(const slots::DatabaseName& name) const;

  // The number of keys that each primary has evicted so far. Lacks those that do not say.
  std::map<std::string, uint64_t> CountEvictions();

  ClusterWriter& writer() { return writer_; }
  // The whole database is its database 0.
  ClusterWriter::Environment EnvironmentOf(const slots::DatabaseName& name);
  // Likewise. The two last results stay valid.
  ClusterWriter& WriterOf(const slots::DatabaseName& name);
  absl::StatusOr<AdminClient*> Admin();

 private:
  absl::StatusOr<RespClient> OpenDatabase(const slots::DatabaseName& name);

  const Environment& env_;
  ClusterWriter writer_;
  LayoutFinder finder_;
  bool clustered_ = false;
  std::optional<Layout> layout_;
  absl::Status why_no_layout_;
  // The last used comes last.
  std::vector<std::pair<slots::DatabaseName, std::unique_ptr<ClusterWriter>>> database_writers_;
  std::optional<Session> session_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESTORE_RESTORE_TARGET_H_
