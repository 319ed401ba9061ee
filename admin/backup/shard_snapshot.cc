#include "admin/backup/shard_snapshot.h"

#include "absl/strings/str_cat.h"
#include "admin/resp/backup_calls.h"
#include "node/resp/request_text.h"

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
  const absl::Time deadline =
      after == nullptr ? absl::InfiniteFuture() : environment_.now() + kReplicaPatience;
  absl::Status started =
      StatusOfReply(node_, client_.Ask({"SERVERBACKUP", "SNAPSHOT", slots.ToString(),
                                        after == nullptr ? "" : after->history,
                                        absl::StrCat(after == nullptr ? 0 : after->offset)}));
  if (!started.ok()) return started;
  while (!environment_.interrupted()) {
    const auto progress = AskForRecord<backup::SnapshotProgress>(node_, client_, "PROGRESS");
    if (!progress.ok()) return progress.status();
    if (progress->cut.has_value()) {
      cut_ = *progress->cut;
      return absl::OkStatus();
    }
    if (environment_.now() > deadline)
      return About(node_, absl::UnavailableError("it is behind its primary"));
    environment_.sleep(kSnapshotPoll);
  }
  return SnapshotInterrupted();
}

// Only the primary knows which slots the stream has at an offset. The snapshot fits if it lies
// between two positions of the primary with the same slots.
absl::StatusOr<ShardSnapshot> ShardSnapshot::BeginOnReplica(const Wish& wish,
                                                            const HostPort& replica,
                                                            const OpenConnection& open,
                                                            const CliEnvironment& environment) {
  absl::StatusOr<RespClient> primary = open(wish.primary);
  if (!primary.ok()) return primary.status();
  absl::StatusOr<RespClient> client = open(replica);
  if (!client.ok()) return client.status();
  const auto before = AskForRecord<backup::NodePosition>(wish.primary, *primary, "POSITION");
  if (!before.ok()) return before.status();
  ShardSnapshot snapshot(replica, *std::move(client), environment);
  if (absl::Status cut = snapshot.Cut(wish.slots, &*before); !cut.ok()) return cut;
  const auto after = AskForRecord<backup::NodePosition>(wish.primary, *primary, "POSITION");
  if (!after.ok()) return after.status();
  if (!before->state.has_value() || !after->state.has_value() ||
      after->history != before->history || after->changes != before->changes) {
    return absl::UnavailableError("the shard has changed");
  }
  snapshot.state_ = *before->state;
  return snapshot;
}

absl::StatusOr<ShardSnapshot> ShardSnapshot::Begin(const Wish& wish, const OpenConnection& open,
                                                   const CliEnvironment& environment) {
  if (wish.replica.has_value()) {
    absl::StatusOr<ShardSnapshot> snapshot = BeginOnReplica(wish, *wish.replica, open, environment);
    if (snapshot.ok()) return snapshot;
  }
  absl::StatusOr<RespClient> primary = open(wish.primary);
  if (!primary.ok()) return primary.status();
  ShardSnapshot snapshot(wish.primary, *std::move(primary), environment);
  if (absl::Status cut = snapshot.Cut(wish.slots, nullptr); !cut.ok()) return cut;
  if (!snapshot.cut_.state.has_value())
    return About(wish.primary, absl::UnavailableError("it is no primary with data"));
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
      if (absl::Status read = StatusOfReply(node_, reply); !read.ok()) return read;
      // The file may have grown after an earlier read has found nothing.
      if (bytes.size() == i * kReadBytes) bytes += reply->text;
    }
    const auto progress = RecordOfReply<backup::SnapshotProgress>(node_, client_.Next());
    if (!progress.ok()) return progress.status();
    offset += bytes.size();
    absl::Status taken = on_bytes(bytes, *progress);
    if (!taken.ok() || (progress->done && offset == progress->bytes)) return taken;
    if (bytes.size() < kReadsInRound * kReadBytes && !progress->done)
      environment_.sleep(kSnapshotPoll);
  }
  return SnapshotInterrupted();
}

}  // namespace slotmesh::admin
