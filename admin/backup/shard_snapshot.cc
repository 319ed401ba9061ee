#include "admin/backup/shard_snapshot.h"

#include "absl/strings/str_cat.h"
#include "admin/resp/backup_calls.h"
#include "admin/view/poll.h"
#include "node/resp/request_text.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

// A replica that is further behind, or busy with another snapshot, leaves the work to its primary.
constexpr absl::Duration kReplicaPatience = absl::Seconds(5);
constexpr absl::Duration kSnapshotPoll = absl::Milliseconds(5);
// A node serves the reads of one round between two commands of its clients.
constexpr uint64_t kReadBytes = 128 << 10;
constexpr uint64_t kReadsInRound = 4;

absl::Status SnapshotInterrupted() {
  return absl::CancelledError("interrupted, so this backup was not stored");
}

}  // namespace

absl::Status ShardSnapshot::Cut(const slots::SlotSet& slots, const backup::NodePosition* after) {
  RETURN_IF_ERROR(
      StatusOfReply(node_, client_.Ask({"SERVERBACKUP", "SNAPSHOT", slots.ToString(),
                                        after == nullptr ? "" : after->history,
                                        absl::StrCat(after == nullptr ? 0 : after->offset)})));
  // A primary is the last resort, so the tool waits for it without a limit.
  const absl::Duration timeout = after == nullptr ? absl::InfiniteDuration() : kReplicaPatience;
  for (Poll poll(environment_, timeout, kSnapshotPoll); poll.Next();) {
    if (environment_.interrupted()) return SnapshotInterrupted();
    ASSIGN_OR_RETURN(const auto progress,
                     AskForRecord<backup::SnapshotProgress>(node_, client_, "PROGRESS"));
    if (progress.cut.has_value()) {
      cut_ = *progress.cut;
      return absl::OkStatus();
    }
  }
  return About(node_, absl::UnavailableError("it is behind its primary"));
}

// Only the primary knows which slots the stream has at an offset. The snapshot fits if it lies
// between two positions of the primary with the same slots.
absl::StatusOr<ShardSnapshot> ShardSnapshot::BeginOnReplica(const Options& options,
                                                            const HostPort& replica,
                                                            const OpenConnection& open,
                                                            const CliEnvironment& environment) {
  ASSIGN_OR_RETURN(RespClient primary, open(options.primary));
  ASSIGN_OR_RETURN(RespClient client, open(replica));
  ASSIGN_OR_RETURN(const auto before,
                   AskForRecord<backup::NodePosition>(options.primary, primary, "POSITION"));
  ShardSnapshot snapshot(replica, std::move(client), environment);
  RETURN_IF_ERROR(snapshot.Cut(options.slots, &before));
  ASSIGN_OR_RETURN(const auto after,
                   AskForRecord<backup::NodePosition>(options.primary, primary, "POSITION"));
  if (!before.state.has_value() || !after.state.has_value() || after.history != before.history ||
      after.changes != before.changes) {
    return absl::UnavailableError("the shard has changed");
  }
  snapshot.state_ = *before.state;
  return snapshot;
}

absl::StatusOr<ShardSnapshot> ShardSnapshot::Begin(const Options& options,
                                                   const OpenConnection& open,
                                                   const CliEnvironment& environment) {
  if (options.replica.has_value()) {
    absl::StatusOr<ShardSnapshot> snapshot =
        BeginOnReplica(options, *options.replica, open, environment);
    if (snapshot.ok()) return snapshot;
  }
  ASSIGN_OR_RETURN(RespClient primary, open(options.primary));
  ShardSnapshot snapshot(options.primary, std::move(primary), environment);
  RETURN_IF_ERROR(snapshot.Cut(options.slots, nullptr));
  if (!snapshot.cut_.state.has_value())
    return About(options.primary, absl::UnavailableError("it is no primary with data"));
  snapshot.state_ = *snapshot.cut_.state;
  return snapshot;
}

absl::Status ShardSnapshot::Read(OnBytes on_bytes) {
  uint64_t offset = 0;
  while (!environment_.interrupted()) {
    std::string requests;
    for (uint64_t i = 0; i < kReadsInRound; ++i) {
      node::AppendRequest(requests, {"SERVERBACKUP", "READ", absl::StrCat(offset + i * kReadBytes),
                                     absl::StrCat(kReadBytes)});
    }
    node::AppendRequest(requests, {"SERVERBACKUP", "PROGRESS"});
    if (absl::Status sent = client_.Send(requests); !sent.ok()) return About(node_, sent);
    std::string bytes;
    for (uint64_t i = 0; i < kReadsInRound; ++i) {
      const absl::StatusOr<node::ReplyValue> reply = client_.Next();
      RETURN_IF_ERROR(StatusOfReply(node_, reply));
      // The file may have grown after an earlier read has found nothing.
      if (bytes.size() == i * kReadBytes) bytes += reply->text;
    }
    ASSIGN_OR_RETURN(const auto progress,
                     RecordOfReply<backup::SnapshotProgress>(node_, client_.Next()));
    offset += bytes.size();
    absl::Status taken = on_bytes(bytes, progress);
    if (!taken.ok() || (progress.done && offset == progress.bytes)) return taken;
    if (bytes.size() < kReadsInRound * kReadBytes && !progress.done)
      environment_.sleep(kSnapshotPoll);
  }
  return SnapshotInterrupted();
}

}  // namespace slotmesh::admin
