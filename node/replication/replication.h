// A node's part in replication: a primary, with replicas or without, or another node's replica.
//
// Ties the primary's side (Replicas) to the replica's (PrimaryLink), and says to the rest of the
// engine what the role means: who removes keys whose time has come, whose writes are refused.
//
// The cluster's say in all this comes through Engine::role (shard_role.h).
//
// Engine thread only. Borrows all it is given; it goes before the snapshots.
#ifndef SLOTMESH_NODE_REPLICATION_REPLICATION_H_
#define SLOTMESH_NODE_REPLICATION_REPLICATION_H_

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "node/clients/client_table.h"
#include "node/commands/server/replication_view.h"
#include "node/config/config_store.h"
#include "node/dispatch/dispatcher.h"
#include "node/engine/peer_connection.h"
#include "node/persist/copied_data.h"
#include "node/registry/command_spec.h"
#include "node/replication/discarded_tail.h"
#include "node/replication/failover.h"
#include "node/replication/primary_link.h"
#include "node/replication/replicas.h"
#include "node/snapshot/snapshots.h"
#include "slots/base/log.h"
#include "slots/base/posted_tasks.h"

namespace slotmesh::node {

class Replication : public ReplicationView, private PrimaryLink::Owner {
 public:
  struct Environment {
    Engine& engine;
    Dispatcher& dispatcher;
    ClientTable& clients;
    Snapshots& snapshots;
    ConfigStore& settings;
    PeerNetwork& network;
    Log& log;
    CopiedData& data;
    TaskPoster post;  // As BackgroundSave has it.
    std::function<void(std::chrono::nanoseconds, std::function<void()>)> post_after;
    std::function<int()> port;  // The port that this node listens on.
    // True if all modules can load a copy beside the data that they serve. Null means true.
    std::function<bool()> modules_load_beside;
    // True while the server holds back replies until replicas acknowledge them. Null means false.
    std::function<bool()> holds_replies;
    // Ends the process with a report of the cause. If null, the process continues.
    std::function<void(const char* why)> fail;
    // Called when the node becomes a replica or a primary. May be null.
    std::function<void(bool is_replica)> on_role;
    SlotCommands* slot_commands = nullptr;  // As StreamReader has it.
  };
  explicit Replication(const Environment& environment);
  ~Replication() override;

  // False if it follows that one already.
  bool Follow(const std::string& host, uint16_t port);
  // Follow for a cluster. The link copies data only from the node `id`, because another node may
  // have taken over the address. If only the address has changed, the data still counts as a copy.
  void FollowMember(const std::string& id, const std::string& host, uint16_t port);
  // A replica connects to its primary only while `condition` is false, or null.
  void RetainDataWhile(std::function<bool()> condition) { retains_data_ = std::move(condition); }
  // Becomes a primary, with the data that is there. False if it was one.
  bool FollowNobody();

  // REPLICAOF: CONFIG says it from now on, too.
  bool FollowBySetting(const std::string& host, uint16_t port);
  void FollowNobodyBySetting();

  // How far the data is in its primary's stream, at least 1; 0 for a replica without a copy.
  uint64_t copied_offset() const;
  // How far the data is in whichever stream it is from: an earlier primary's, or its own from when
  // it was one. At least 1; 0 if it was given up for a copy that is not there yet.
  uint64_t kept_offset() const;

  // True for a replica whose data is exactly the result of its stream.
  bool MirrorsStream() const;

  // At the start, once the data is loaded: what the files said of the history that they are from.
  void Begin(const FileNotes& notes);
  // For the files: the history, and how far the data is in it.
  FileNotes Notes() const;

  // A primary's data becomes what the RDB file at `path` holds, within the call. It is another
  // history then: replicas get a full copy, and the append-only file begins anew. `between` is
  // called between pieces. Not found leaves all as it was; any other error, no data.
  absl::Status ReplaceData(const std::string& path, absl::FunctionRef<void()> between);

  // Before replies leave.
  void BeforeReplies() { replicas_.BeforeReplies(); }
  // From a timer.
  void Tick();

  Replicas& replicas() { return replicas_; }
  const Replicas& replicas() const { return replicas_; }
  Failover& failover() { return failover_; }
  // CLUSTER FAILOVER on this replica: its primary is asked to make way. False if there is no link.
  bool AskPrimaryToMakeWay();
  // Null for a primary.
  const PrimaryLink* link() const { return link_.get(); }
  Engine& engine() { return env_.engine; }
  Log& log() { return env_.log; }
  // What this process has given up so far of data that only it had (SAFETY 15), all in all.
  struct Discarded {
    uint64_t times = 0;
    uint64_t bytes = 0;
    uint64_t commands = 0;  // As far as they could be counted.
  };
  const Discarded& discarded() const { return discarded_; }

  // ReplicationView.
  void WriteInfo(InfoText& text) const override;
  size_t backlog_bytes() const override { return replicas_.backlog().memory_bytes(); }
  size_t replicas_bytes() const override;
  bool copying() const override { return replicas_.copying(); }
  void CancelCopy() override { replicas_.CancelCopy(); }
  bool BeginHandOver(int64_t timeout_ms) override {
    return failover_.Begin({.timeout_ms = timeout_ms}).empty();
  }
  bool handing_over() const override { return failover_.under_way(); }
  void AbortHandOver() override { failover_.Abort("the shutdown was aborted"); }
  std::vector<ReplicaProgress> Progress() const override;
  void ForgetHistory() override;

 private:
  // PrimaryLink::Owner.
  std::optional<PrimaryLink::Place> WhereToGoOn() const override;
  void GoOn(std::string_view history) override;
  void OnDiverged(uint64_t offset) override;
  CopiedData* BeginArriving(const PrimaryLink::Place& place, uint64_t total) override;
  void OnArrived(bool all) override;
  void BeginLoad(const std::string& path, const PrimaryLink::Place& place) override;
  void Relay(std::string_view bytes) override { replicas_.Relay(bytes); }
  void OnMark(std::string_view text) override {
    if (replicas_.tap() != nullptr) replicas_.tap()->OnMark(text);
  }
  uint64_t offset() const override { return env_.engine.journal.offset(); }
  uint64_t synced_offset() const override { return env_.data.synced_offset(); }
  void OnLinkChanged() override;
  void OnMakingWay(bool accepted) override;
  void WakeSoon(int64_t millis) override;
  void Fail(const std::string& why) override {
    if (env_.fail != nullptr) env_.fail(why.c_str());
  }
  bool RetainsData() const override { return retains_data_ != nullptr && retains_data_(); }
  int port() const override { return env_.port(); }
  std::string process() const override { return env_.engine.role->ProcessName(); }
  const std::string& primary_id() const override { return primary_id_; }

  void StepFailover();
  // Nothing: by a file.
  std::optional<OldData> WayToLoad(const PrimaryLink::Place& place) const;
  // The data is to be another one: nobody can go on from here.
  void LeaveHistory();
  void StepLoadSoon();
  void StepLoad();
  void EndLoad(const absl::StatusOr<FileNotes>& notes);
  // The primary that the data was to come from is none any more.
  void AbortLoad();
  void TellAsyncLoadEnds(bool completed);
  void TellLinkEnds();
  void SetRole(bool replica);
  // Answers the blocked clients of a primary that has become a replica.
  void EndPrimaryWaits();
  void RemoveExpired();
  int DatabaseOf(const FileNotes& notes) const;
  void WriteLink(InfoText& text) const;
  void WriteReplicas(InfoText& text) const;

  const Environment env_;
  Replicas replicas_;
  std::unique_ptr<PrimaryLink> link_;
  std::string primary_id_;
  std::function<bool()> retains_data_;
  std::string retained_from_;  // The id of the former primary of which the data is still a copy.
  Failover failover_;
  Discarded discarded_;
  std::pair<std::string, uint64_t> diverged_;  // History and offset that were counted last.
  bool has_history_ = false;  // The data is from one: a primary may go on from there.
  std::optional<PrimaryLink::Place> loading_;  // Where the copy is that is loaded or arrives.
  uint64_t link_number_ = 0;                   // Of links there have been.
  uint64_t load_number_ = 0;                   // For steps that come too late.
  // Of the files that were loaded at the start, until this node's role is known.
  std::optional<PrimaryLink::Place> loaded_;
  int loaded_database_ = 0;
  bool copied_ = false;  // From a primary, in this process: what files held may be old.
  bool beside_ = false;  // What is loaded comes beside the data (repl-diskless-load swapdb).
};

// FAILOVER, REPLICAOF, SLAVEOF, REPLCONF, PSYNC, SYNC, ROLE, WAIT, WAITAOF. Handlers expect a
// Replication as their family's state.
absl::Span<const CommandSpec> ReplicationCommands();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_REPLICATION_REPLICATION_H_
