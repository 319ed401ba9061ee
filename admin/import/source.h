// One server whose data is copied while it is written to, as any client could: its keys are walked
// with SCAN and taken with DUMP, and CLIENT TRACKING tells which have changed since.
//
// Used by one thread. Blocks for as long as the server takes. A server that is older than Redis 6
// cannot be followed. What the server forgets to tell, because the connection broke, cannot be
// found out here: broken() says that this may be so.
#ifndef SLOTMESH_ADMIN_IMPORT_SOURCE_H_
#define SLOTMESH_ADMIN_IMPORT_SOURCE_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/import/routes.h"

namespace slotmesh::admin {

// What a key holds now.
struct KeyState {
  int database = 0;
  std::string key;
  std::string payload;        // Of DUMP; empty: there is no such key.
  int64_t ttl_ms = 0;         // 0: none.
  bool absolute_ttl = false;  // `ttl_ms` is a Unix time.
  bool is_text = false;       // `payload` is the value of a string, which SET takes faster.
  std::optional<slots::Slot> slot = {};  // The hash slot of `key`, if it is known already.
};

// Returns the databases that INFO lists with keys.
absl::StatusOr<std::vector<int>> ListDatabases(RespClient& client);
// The same for a single port, whose INFO leaves out the nodes that do not answer. Also asks each
// database below the directive `databases` for its size, and fails if one does not answer.
absl::StatusOr<std::vector<int>> ProbeDatabases(RespClient& client);

class Source {
 public:
  // A key that the server does not answer for.
  struct Elsewhere {
    std::string key;
    std::optional<HostPort> server;  // Of the cluster, that does; absent if nobody does now.
    std::string error;               // The server's words.
  };
  struct Taken {
    size_t count = 0;  // So many of the keys are done.
    std::vector<KeyState> states;
    std::vector<Elsewhere> elsewhere;
  };

  // From here on changes are noted. FAILED_PRECONDITION with the server's words if it does not let
  // itself be followed. With `only`, the source is that one database of a single port.
  static absl::StatusOr<std::unique_ptr<Source>> Open(const HostPort& address,
                                                      const OpenConnection& open,
                                                      std::optional<int> only = std::nullopt);

  // Those that have keys now.
  absl::StatusOr<std::vector<int>> Databases();
  // In all of them.
  absl::StatusOr<uint64_t> CountKeys();
  // It copies another server, which the changes of its own keys come from.
  absl::StatusOr<bool> IsReplica();

  // Some keys of the database. *cursor is "0" to begin with, and is so again at the end.
  absl::StatusOr<std::vector<std::string>> Scan(int database, std::string* cursor);
  // What they hold, one after the other, as much as is wise at a time: at least one of them.
  // `asks`: a key of a slot that is on its way here is here or gone. REQUIRES then: the server
  // before has said so, or this one has told that the key was changed.
  absl::StatusOr<Taken> Take(int database, absl::Span<const std::string> keys, bool asks);
  // As Take, but reads each key with ordinary commands instead of DUMP, and takes all of them.
  // FAILED_PRECONDITION names the first key of a type that cannot be read in this way.
  absl::StatusOr<Taken> TakePlainly(int database, absl::Span<const std::string> keys, bool asks);
  // Names of keys that were changed or removed, in whatever database; waits for the first.
  // DATA_LOSS if all keys were removed at once.
  absl::StatusOr<std::vector<std::string>> Changed(absl::Duration wait);
  // All that were changed before this call and not named yet. DATA_LOSS also after SWAPDB.
  absl::StatusOr<std::vector<std::string>> ChangedUntilNow();

  // A connection has failed: changes may have gone unnoticed.
  bool broken() const { return broken_; }

 private:
  Source(const HostPort& address, std::optional<int> only, RespClient data, RespClient news)
      : address_(address), only_(only), data_(std::move(data)), news_(std::move(news)) {}
  absl::Status Follow();
  absl::Status FollowOne(int database);
  uint64_t CountSwaps();
  // Sends a request on news_. Adds the keys that are reported before its reply to *keys.
  absl::Status AwaitNews(const char* command, std::vector<std::string>* keys);
  absl::StatusOr<node::ReplyValue> Ask(const std::vector<std::string>& words);
  absl::Status Select(int database);
  absl::Status Explain(const absl::Status& status) const;
  absl::Status Break(const absl::Status& status);
  // `asks`: also for keys of slots that are on their way here.
  absl::Status TakeSome(int database, absl::Span<const std::string> keys, bool asks, Taken* taken);
  // ABORTED with the text of an error reply.
  absl::StatusOr<KeyState> ReadPlainly(int database, const std::string& key, bool asks);
  absl::Status AddNews(node::ReplyValue& news, std::vector<std::string>* keys) const;

  const HostPort address_;
  const std::optional<int> only_;
  RespClient data_;
  RespClient news_;
  int database_ = 0;  // That data_ is in.
  size_t take_max_ = 64;
  uint64_t swaps_ = 0;  // The server's count of SWAPDB, when last asked.
  bool broken_ = false;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_SOURCE_H_
