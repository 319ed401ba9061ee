// A server of an import's source in memory, and connections to it. Not thread-safe.
#ifndef SLOTMESH_ADMIN_IMPORT_TESTING_FAKE_SOURCE_H_
#define SLOTMESH_ADMIN_IMPORT_TESTING_FAKE_SOURCE_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "admin/import/copy_source.h"

namespace slotmesh::admin {

// Payloads by database and name.
using FakeKeys = std::map<std::pair<int, std::string>, std::string>;

struct FakeSourceServer {
  static constexpr size_t kScanPageKeys = 2;

  // These act as a client's writes do, so tracking reports them.
  void Set(const std::string& name, std::string payload, int database = 0);
  void Delete(const std::string& name, int database = 0);
  void Flush();

  // Breaks all connections. Tracking forgets the changes that it has not delivered.
  void Disconnect();

  HostPort address;
  FakeKeys keys;  // A direct change goes unreported.
  std::string run_id = "first";
  InfoFields owner_info;  // For OwnerProcess.
  bool is_replica = false;
  bool is_reachable = true;
  CopySource::RemovalCounts removals;
  // The keys that the server does not serve, with the server to which it redirects each, if any.
  std::map<std::string, std::optional<HostPort>> redirects;
  std::set<std::string> importing;  // It serves these of them after ASKING.
  absl::Status dump_error;          // A refusal, which leaves the connection intact.
  // Runs once, when the next Dump() has read its keys and has not returned yet.
  std::function<void()> during_dump;

  KeyChanges undelivered;
  int generation = 0;  // Connections of an earlier one are broken.
};

class FakeSource final : public CopySource {
 public:
  // Borrows both. A wait for changes advances `now`.
  FakeSource(FakeSourceServer& server, absl::Time& now);

  const std::string& run_id() const override { return run_id_; }
  bool broken() const override { return generation_ != server_.generation; }
  absl::StatusOr<std::vector<int>> Databases() override;
  absl::StatusOr<uint64_t> CountKeys() override;
  absl::StatusOr<RemovalCounts> CountRemovals() override;
  absl::StatusOr<bool> IsReplica() override;
  absl::StatusOr<OwnerProcess> Owner() override;
  absl::StatusOr<std::vector<std::string>> Scan(int database, std::string* cursor) override;
  absl::StatusOr<DumpResult> Dump(int database, absl::Span<const std::string> keys,
                                  bool asking) override;
  // Puts "rebuilt " before each payload.
  absl::StatusOr<DumpResult> DumpWithCommands(int database, absl::Span<const std::string> keys,
                                              bool asking) override;
  absl::StatusOr<KeyChanges> Changed(absl::Duration wait) override;
  absl::StatusOr<KeyChanges> ChangedUntilNow() override { return Changed(absl::ZeroDuration()); }

 private:
  absl::Status CheckConnection() const;

  FakeSourceServer& server_;
  absl::Time& now_;
  const std::string run_id_;
  const int generation_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_TESTING_FAKE_SOURCE_H_
