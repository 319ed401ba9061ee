// A RestoreTarget in memory. It lists each change that it gets, and can refuse one of them. A test
// arranges and inspects it through its fields. Single-threaded.
//
// A database is named by its number on the target's port, such as "0", or as a whole database, such
// as "shop/0" or "/0".
#ifndef SLOTMESH_ADMIN_RESTORE_TESTING_FAKE_TARGET_H_
#define SLOTMESH_ADMIN_RESTORE_TESTING_FAKE_TARGET_H_

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "admin/restore/restore_target.h"
#include "admin/view/testing/test_view.h"

namespace slotmesh::admin {

class FakeTarget final : public RestoreTarget, private AdminClient {
 public:
  enum class Kind : uint8_t { kCluster, kStandalone, kSinglePort };
  using Texts = std::map<std::string, std::string>;

  Kind kind = Kind::kCluster;
  std::string single_port_login = "default";
  TestView cluster{/*replicas=*/true};
  std::vector<slots::WholeDatabase> databases;
  // The node of each created database. A node is named after its first database.
  std::vector<std::string> database_nodes;
  std::map<std::string, Texts> keys;  // By database.
  int64_t last_deadline_ms = 0;       // Of the last written key.
  LibraryTexts libraries;
  std::vector<node::IndexRecord> indexes;  // Each database has them before the restore.
  Texts users = {{"default", "on nopass ~* +@all"}};
  Texts settings;
  std::set<std::string> module_types;
  std::map<std::string, int> modules;  // With their versions.
  uint64_t value_bytes_max = UINT64_MAX;
  uint64_t used_memory = 0;  // Of each primary, like the next two.
  uint64_t maxmemory = 0;
  uint64_t evicted = 0;
  std::vector<std::string> lagging;  // The result of AwaitReplicas().

  // One line for each change, such as "keys 0" for a batch, in order.
  std::vector<std::string> changes;
  // It is called before each change. An error refuses that change.
  std::function<absl::Status(const std::string&)> on_change = nullptr;

  KeySink& port() override { return port_; }
  KeySink& SinkOf(const slots::DatabaseName& database) override;
  // It knows only the limits of whole databases.
  DestinationCapacity ReadCapacity() override { return DestinationCapacity(silent_); }
  std::map<std::string, uint64_t> CountEvictions() override { return {{"a primary", evicted}}; }
  std::vector<std::string> AwaitReplicas(const std::set<int>& /*databases*/) override {
    return lagging;
  }
  absl::Status CheckSharedLibraries(const LibraryTexts& wanted) override;
  absl::Status LoadSharedLibraries(const LibraryTexts& wanted, bool replace) override;
  std::vector<node::IndexRecord> IndexesOf(int /*database*/,
                                           const slots::DatabaseName* /*whole*/) override {
    return indexes;
  }
  void CreateIndex(const node::StoredIndex& index, const slots::DatabaseName* whole,
                   IndexCopyOptions options, IndexReport* report) override;
  absl::StatusOr<std::vector<HostPort>> Primaries() override {
    return layout()->PrimariesWithSlots();
  }
  absl::StatusOr<Connection> Connect(const HostPort& server) override;
  std::vector<ServerReply> AskEach(const std::vector<HostPort>& servers,
                                   const std::vector<std::string>& words) override;
  absl::StatusOr<AdminClient*> Admin() override { return static_cast<AdminClient*>(this); }

 private:
  class Sink final : public KeySink {
   public:
    // `whole` is empty for the port.
    Sink(FakeTarget& target, std::string whole) : target_(target), whole_(std::move(whole)) {}

    absl::Status Start(absl::Span<KeyState> states, const WriteOptions& options) override;
    absl::Status Finish() override;
    absl::Status WriteLarge(const KeyState& /*state*/, const EncodedValue& /*value*/,
                            const WriteOptions& /*options*/) override {
      return absl::UnimplementedError("a large value");
    }
    absl::StatusOr<bool> IsEmpty(int database) override;
    absl::Status CheckValueSize(int database, const node::Entry& entry) override;

   private:
    // NOT_FOUND for a whole database that the target lacks.
    absl::StatusOr<std::string> NameOf(int database) const;

    FakeTarget& target_;
    const std::string whole_;
    absl::Span<KeyState> states_;
    WriteOptions options_;
  };

  absl::StatusOr<Description> Describe() override;
  absl::Status CallInto(const Message& request, Message* reply) override;
  absl::Status StreamInto(const Message& /*request*/, Message* /*reply*/,
                          absl::FunctionRef<bool()> /*on_reply*/) override {
    return absl::UnimplementedError("a stream");
  }

  absl::Status Record(const std::string& change);
  absl::StatusOr<node::ReplyValue> Answer(const HostPort& server,
                                          const std::vector<std::string>& words);
  absl::Status ChangeConfig(const wire::ChangeConfigRequest& request,
                            wire::ChangeConfigReply* reply);

  const ClusterWriter::Environment silent_{
      .open = [](const HostPort&) -> absl::StatusOr<RespClient> {
        return absl::UnavailableError("the fake has no socket");
      }};
  Sink port_{*this, ""};
  std::map<std::string, Sink> sinks_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESTORE_TESTING_FAKE_TARGET_H_
