// The RestoreTarget of a running cluster or server. It forwards each call, and decides nothing
// about the restore. Thread-compatible. Calls block.
#ifndef SLOTMESH_ADMIN_RESTORE_CONNECTED_TARGET_H_
#define SLOTMESH_ADMIN_RESTORE_CONNECTED_TARGET_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/restore/restore_target.h"
#include "admin/session/session.h"
#include "admin/writer/writer.h"

namespace slotmesh::admin {

class ConnectedTarget final : public RestoreTarget {
 public:
  struct Environment {
    ClusterWriter::Environment cluster;
    std::function<absl::StatusOr<Session>()> connect;  // To the cluster's Admin service.
    std::string user;  // As the options name it. Empty for the default user.
  };

  // Borrows `environment`.
  explicit ConnectedTarget(const Environment& environment)
      : env_(environment),
        port_(environment.cluster),
        finder_(env_.cluster.member, env_.cluster.open) {}

  KeySink& port() override { return port_; }
  KeySink& SinkOf(const slots::DatabaseName& database) override;
  DestinationCapacity ReadCapacity() override { return DestinationCapacity(env_.cluster); }
  std::map<std::string, uint64_t> CountEvictions() override;
  std::vector<std::string> AwaitReplicas(const std::set<int>& databases) override;

  absl::Status CheckSharedLibraries(const LibraryTexts& libraries) override {
    return LibraryCopy(env_.cluster, /*replace=*/false).Check(libraries);
  }
  absl::Status LoadSharedLibraries(const LibraryTexts& libraries, bool replace) override {
    return LibraryCopy(env_.cluster, replace).Sync(libraries);
  }
  std::vector<node::IndexRecord> IndexesOf(int database, const slots::DatabaseName* whole) override;
  void CreateIndex(const node::StoredIndex& index, const slots::DatabaseName* whole,
                   IndexCopyOptions options, IndexReport* report) override;
  absl::StatusOr<std::vector<HostPort>> Primaries() override { return port_.writer().Primaries(); }
  absl::StatusOr<Connection> Connect(const HostPort& server) override;
  std::vector<ServerReply> AskEach(const std::vector<HostPort>& servers,
                                   const std::vector<std::string>& words) override {
    return AskServers(servers, env_.cluster.open, words);
  }
  absl::StatusOr<AdminClient*> Admin() override;

 private:
  absl::StatusOr<Description> Describe() override;
  absl::StatusOr<std::optional<std::string>> AskSinglePortLogin() const;
  // Presents a whole database as the database 0 of a standalone server.
  ClusterWriter::Environment EnvironmentOf(const slots::DatabaseName& name);
  absl::StatusOr<RespClient> OpenDatabase(const slots::DatabaseName& name);

  const Environment& env_;
  WriterSink port_;
  LayoutFinder finder_;
  // The last used comes last.
  std::vector<std::pair<slots::DatabaseName, std::unique_ptr<WriterSink>>> database_sinks_;
  std::optional<Session> session_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESTORE_CONNECTED_TARGET_H_
