// Source reads one server as any client could, while others write to it: SCAN lists its keys, DUMP
// reads them, and CLIENT TRACKING reports which have changed.
//
// Blocking and thread-compatible. A database that the server lacks reads as an empty one.
#ifndef SLOTMESH_ADMIN_IMPORT_SOURCE_H_
#define SLOTMESH_ADMIN_IMPORT_SOURCE_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "absl/types/span.h"
#include "admin/import/change_feed.h"
#include "admin/import/copy_source.h"
#include "admin/import/known_links.h"
#include "admin/import/source_connection.h"
#include "admin/resp/layout.h"
#include "admin/writer/key_state.h"

namespace slotmesh::admin {

// Returns the databases that INFO lists with keys.
absl::StatusOr<std::vector<int>> ListDatabases(RespClient& client);
// The same for a single port, whose INFO leaves out the nodes that do not answer. Also asking each
// database below the directive `databases` for its size, and fails if one does not answer.
absl::StatusOr<std::vector<int>> ProbeDatabases(RespClient& client);

class Source final : public CopySource {
 public:
  enum class Tracking : uint8_t { kNone, kIfAllowed, kRequired };
  struct Options {
    OpenConnection open;
    std::function<absl::Time()> now;
    std::function<bool()> keeps_waiting;  // As for a SourceConnection.
    Tracking tracking = Tracking::kNone;
    std::optional<int> only;  // The source is this one database of a single port.
    std::function<void(const std::string&)> warn = nullptr;
  };

  // FAILED_PRECONDITION with the server's words if it refuses tracking that is required.
  static absl::StatusOr<std::unique_ptr<Source>> Open(const HostPort& address,
                                                      const Options& options);

  const std::string& run_id() const override { return run_id_; }
  // How far the server's clock is ahead of the tool's. Absent if it does not say.
  std::optional<absl::Duration> clock_ahead() const { return clock_ahead_; }
  bool tracks() const { return feed_.has_value(); }
  // Makes later states carry deadlines instead of remaining times, if the server has PEXPIRETIME.
  absl::Status PreferDeadlines();

  absl::StatusOr<std::vector<int>> Databases() override;
  absl::StatusOr<uint64_t> CountKeys() override;
  absl::StatusOr<RemovalCounts> CountRemovals() override;
  absl::StatusOr<bool> IsReplica() override;
  absl::StatusOr<OwnerProcess> Owner() override;
  absl::StatusOr<std::vector<std::string>> Scan(int database, std::string* cursor) override;
  absl::StatusOr<DumpResult> Dump(int database, absl::Span<const std::string> keys,
                                  bool asking) override;
  absl::StatusOr<DumpResult> DumpWithCommands(int database, absl::Span<const std::string> keys,
                                              bool asking) override;
  absl::StatusOr<KeyChanges> Changed(absl::Duration wait) override;
  absl::StatusOr<KeyChanges> ChangedUntilNow() override;
  bool broken() const override { return data_.broken() || (feed_.has_value() && feed_->broken()); }

 private:
  Source(const HostPort& address, const Options& options, RespClient data)
      : address_(address),
        options_(options),
        data_(address, std::move(data), options.keeps_waiting) {}
  absl::Status Identify();
  absl::Status Track();
  absl::Status OpenFeed(bool redirected);
  // True if the server has run SWAPDB since the last call.
  absl::StatusOr<bool> HasSwapped();
  // False if the server lacks the database.
  absl::StatusOr<bool> Select(int database);
  // `asking`: also for keys of slots that are on their way here.
  absl::Status TakeSome(int database, absl::Span<const std::string> keys, bool asking,
                        DumpResult* taken);
  struct KeyReplies {
    node::ReplyValue ttl;
    node::ReplyValue payload;
  };
  // Completes the payloads of time series from TS.INFO. A redirect takes a payload's place.
  absl::Status ReadSeriesLinks(int database, absl::Span<const std::string> keys, bool asking,
                               absl::Span<KeyReplies> replies);
  void TakeSeriesInfo(int database, const std::string& key, const node::ReplyValue& info,
                      std::string* payload);
  // The reply to one request. With `asking`, that to ASKING comes before it.
  absl::StatusOr<node::ReplyValue> NextReply(bool asking);
  // An error reply becomes a RefusalOf() it.
  absl::StatusOr<KeyState> ReadPlainly(int database, const std::string& key, bool asking);
  const char* ttl_command() const { return reads_deadlines_ ? "PEXPIRETIME" : "PTTL"; }
  // `ttl` is the reply to ttl_command().
  KeyState StateOf(int database, const std::string& key, std::string payload, int64_t ttl) const;

  const HostPort address_;
  const Options options_;
  SourceConnection data_;
  std::optional<ChangeFeed> feed_;
  KnownLinks known_links_;
  std::string run_id_;
  std::optional<absl::Duration> clock_ahead_;
  bool reads_deadlines_ = false;
  int database_ = 0;    // That data_ is in.
  uint64_t swaps_ = 0;  // The server's count of SWAPDB, when last asked.
  absl::Time caught_up_at_ = absl::InfinitePast();
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_SOURCE_H_
