// Who is alive, and who knows what: liveness and dissemination among the members that the ledger
// has decided on, as a pure step machine. The same options, random bits and inputs give the same
// outputs.
//
// How it works (SWIM: Das, Gupta, Motivala 2002; Lifeguard: Dadgar, Phillips, Currey 2018):
//  - Direct peers (topology.h) beat each other every T/10. After T/2 of silence, a node probes the
//    peer, itself and through helpers. If nobody reaches the peer, it is suspected, and dead once T
//    has passed since it was last heard. Partners (overlay.h) are probed in random order.
//  - A suspected node that is alive refutes with a higher incarnation. A direct peer that is heard
//    is never taken for dead, whatever others say.
//  - A node that is probably cut off itself is "isolated", and judges nobody. One whose process was
//    stopped for a while starts its watch anew.
//  - News about members ride on the messages that go out anyway, each a bounded number of times. If
//    views stay different, digests of 32 buckets show which records to exchange.
//  - Every message carries the map's version. In a mesh, each node also pushes a new version at
//    once. In a star only the hub does, and it combines changes that follow each other closely.
//  - The hub's beats forward those of the other members in turn, so that all know their reports.
//
// Thread-compatible. Shares the member list. No I/O: the driver performs the outputs and calls
// again at NextDeadline(). A step costs O(updates in the message); each T/10 one walk over the
// direct peers.
#ifndef SLOTMESH_GOSSIP_MACHINE_H_
#define SLOTMESH_GOSSIP_MACHINE_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <variant>
#include <vector>

#include "absl/container/btree_set.h"
#include "absl/random/bit_gen_ref.h"
#include "absl/time/time.h"
#include "gossip/member_table.h"
#include "gossip/members.h"
#include "gossip/message.h"
#include "gossip/options.h"
#include "gossip/overlay.h"
#include "gossip/probing.h"
#include "gossip/suspicion.h"
#include "gossip/topology.h"
#include "gossip/update_queue.h"
#include "slots/ids.h"
#include "slots/slot_map.h"

namespace slotmesh::gossip {

// Nothing but the passing of time.
struct Tick {};
// This node has a new map (also its first). `members` is what that map says; not null.
struct MapChange {
  slots::MapVersion version;
  uint64_t digest = 0;
  std::shared_ptr<const Members> members;
  // False if the peers receive the map another way. Only the regular beats then show its version.
  bool announce = true;
};
// What this node's beats say about itself. No beat is sent for it.
struct LocalChange {
  uint64_t ledger_term = 0;
  uint64_t replication_offset = 0;
  uint32_t load_permille = 0;
  std::optional<uint64_t> held_keys = std::nullopt;
  std::string report = {};
  bool leads = false;  // This node is the ledger's leader in `ledger_term`.
  StoredPosition stored = {};
  uint64_t kept_offset = 0;
};
// A stream to or from the peer stands, or has ended. One per peer counts, whoever opened it.
struct LinkUp {
  slots::NodeId peer;
};
struct LinkDown {
  slots::NodeId peer;
};
// `from` is whom the stream was authenticated for.
struct Received {
  slots::NodeId from;
  Message message;
};
using Input = std::variant<Tick, MapChange, LocalChange, LinkUp, LinkDown, Received>;

struct Send {
  slots::NodeId to;
  Message message;
};
// A member's record has another state, or names another process.
struct StateChange {
  slots::NodeId node;
  State before = State::kAlive;
  State after = State::kAlive;
  slots::BootId boot_before = 0;
  slots::BootId boot = 0;
  Incarnation incarnation = 0;
};
// `reporter` passed it on that the member does not answer: new here, or one more who says so.
struct Report {
  slots::NodeId reporter;
  slots::NodeId node;
};
// `peer` has a newer map of this node's log: pull it there. Comes again, from whoever shows it,
// while the map is old.
struct NewerMap {
  slots::NodeId peer;
  slots::MapVersion version;
  bool follows_failure = false;  // The own map has a primary that died within 2 T.
};

struct Output {
  std::vector<Send> sends;           // To peers with a link; at most links + kSendsPerStepMax.
  std::vector<StateChange> changes;  // In the order in which they happened.
  std::vector<Report> reports;       // The same.
  std::optional<NewerMap> newer_map;
  // Another node that leads the ledger, as a message has shown.
  std::optional<slots::NodeId> leader;
  bool peers_changed = false;  // The members or the topology have changed.
  std::optional<std::vector<slots::NodeId>>
      links;  // Whom to keep streams to, if that has changed; sorted.
};

inline constexpr size_t kBeatsPerStep = 64;
inline constexpr size_t kSendsPerStepMax = 1024;
inline constexpr size_t kLinksMax = 16384;
inline constexpr int kSyncsServedPerBeatMax = 16;

struct Stats {
  uint64_t messages_sent = 0;
  uint64_t bytes_sent = 0;
  uint64_t messages_received = 0;
  uint64_t bytes_received = 0;
  uint64_t bad_messages = 0;       // Failed Validate(), or not from whom the stream is.
  uint64_t stale_messages = 0;     // Of a process that has been replaced.
  uint64_t stranger_messages = 0;  // From nodes that are not members.
  uint64_t dropped = 0;            // For a bound: links, probes, relays, syncs, sends.
  uint64_t probes = 0;
  uint64_t probes_failed = 0;
  uint64_t suspicions = 0;   // Raised by this node.
  uint64_t deaths = 0;       // Declared by this node.
  uint64_t refutations = 0;  // Of suspicions against this node.
  uint64_t syncs = 0;        // Begun by this node.
  uint64_t pauses = 0;       // Times this process was stopped.
};

// A member as this node sees it.
struct MemberView {
  const Member* member = nullptr;
  State state = State::kAlive;
  slots::BootId boot = 0;       // 0 if not known.
  Incarnation incarnation = 0;  // 0 if nothing is known but that it is a member.
  absl::Time since;             // Of state and boot.
  bool linked = false;
  // Its newest beat, which the hub may have forwarded; null if there is none. It may be of the
  // former process (heard->beat.boot) for a moment.
  const Heard* heard = nullptr;
  bool direct = true;  // It is a direct peer of this node.
};

class Machine;

// Valid until the next Step().
class View {
 public:
  size_t size() const;
  MemberView operator[](uint32_t index) const;  // In the order of ids.
  std::optional<MemberView> Find(const slots::NodeId& node) const;
  const Members& members() const;
  // When a message of the node's present process came last; InfinitePast if never.
  absl::Time LastHeard(const slots::NodeId& node) const;
  // When another node last said itself that it leads the ledger; InfinitePast if never.
  absl::Time LeaderHeard() const;
  const Topology& topology() const;
  // This node is probably cut off, so the states are what was known before.
  bool isolated() const;
  Incarnation incarnation() const;  // One's own.
  uint64_t digest() const;          // Views that agree on who is not alive have equal ones.
  int local_health() const;         // 0 is healthy, 8 the worst.

 private:
  friend class Machine;
  explicit View(const Machine* machine) : machine_(machine) {}
  const Machine* machine_;
};

class Machine {
 public:
  // REQUIRES: the options are in range. `random` is used in Step() only and must outlive the
  // machine.
  Machine(const Options& options, absl::Time now, absl::BitGenRef random);
  Machine(const Machine&) = delete;
  Machine& operator=(const Machine&) = delete;

  // Appends effects to *out. Bad peer input is counted in stats(), never fatal.
  // REQUIRES: `now` is not before the previous call's.
  void Step(absl::Time now, const Input& input, Output* out);
  absl::Time NextDeadline() const { return next_deadline_; }  // A tick before this has no effect.
  View view() const { return View(this); }
  const Stats& stats() const { return stats_; }
  void CheckInvariants() const;

 private:
  friend class View;

  // machine.cc: inputs, beats, links.
  void On(const Tick&, Output*) {}
  void On(const MapChange& change, Output* out);
  void On(const LocalChange& change, Output* out);
  void On(const LinkUp& link, Output* out);
  void On(const LinkDown& link, Output* out);
  void NotePause(absl::Time now);
  void RunDue(Output* out);
  void RunBeats(Output* out);
  // The peer has sent a beat. That may start this node's round, so that it wakes once for both.
  void JoinRound(const slots::NodeId& peer);
  void ForwardBeats(uint32_t to, Message* message);
  void FollowTopology(Output* out);
  // `before` are the members of the present direct_.
  void ChooseDirectPeers(const Members& before, Output* out);
  void ServeBeats(Output* out);
  void UpdateOverlay(Output* out);
  void PushToAll(Output* out);
  void SendDeaths(uint32_t to, Output* out);
  absl::Time EarliestDeadline() const;
  MemberRecord SelfRecord() const;
  Message MakeMessage(Kind kind, const slots::NodeId& to);
  void AddUpdates(const slots::NodeId& to, Message* message);
  // Does nothing without a link.
  void SendTo(const slots::NodeId& to, Message message, Output* out);
  bool IsLinked(const slots::NodeId& node) const { return links_.contains(node); }
  bool IsDirect(uint32_t index) const;
  bool is_hub() const { return topology_.hub == options_.self; }

  // machine_receive.cc: what peers say.
  void On(const Received& received, Output* out);
  void HandleStranger(const Message& message, Output* out);
  // False if the beat is of a process that has been replaced.
  bool TakeBeat(uint32_t index, const Beat& beat, Output* out);
  void TakeForwarded(const Beat& beat, Output* out);
  void LookAtMap(const Beat& beat, Output* out);
  bool AwaitsFailover() const;
  void LookAtView(uint32_t index, const Beat& beat, Output* out);
  void Dispatch(uint32_t index, const Message& message, Output* out);
  void Merge(const slots::NodeId& from, const MemberRecord& record, Output* out);
  void Accept(uint32_t index, const MemberRecord& record, Output* out);
  void CorrectErrors(const Message& message, Output* out);
  void Refute(const MemberRecord& record, Output* out);
  void HandleSyncRequest(const Message& message, Output* out);
  void AnswerStale(uint32_t index, Output* out);
  void SendRecords(const slots::NodeId& to, uint32_t buckets, uint32_t wanted, Output* out);

  // machine_probe.cc: judging.
  bool HeardLately(uint32_t index) const;
  absl::Time LastEvidence(uint32_t index) const;
  bool HearsMostVoters() const;
  bool IsIsolated() const;
  bool IsFirstVoter() const;
  void JudgeSilence(Output* out);
  void ProbeNext(Output* out);
  void StartProbe(uint32_t index, bool helpers_at_once, Output* out);
  void AskHelpers(uint64_t number, Probe& probe, Output* out);
  std::vector<slots::NodeId> PickHelpers(const slots::NodeId& target);
  void RunProbes(Output* out);
  void FailProbe(const Probe& probe, Output* out);
  void RunRelays(Output* out);
  void HandleProbeRequest(const Message& message, Output* out);
  void HandleAck(const Message& message, Output* out);
  void HandleNack(const Message& message);
  void Suspect(uint32_t index, Output* out);
  absl::Time DeathTime(const slots::NodeId& node, const Suspicion& suspicion) const;
  void RunSuspicions(Output* out);
  void ScheduleSuspicions();

  const Options options_;
  absl::BitGenRef random_;
  absl::Time now_;
  absl::Time next_deadline_;
  Stats stats_;

  // Oneself.
  Incarnation incarnation_;
  uint64_t beat_number_ = 0;
  size_t sends_left_ = 0;  // In this step.
  LocalChange local_;
  slots::MapVersion map_version_;
  uint64_t map_digest_ = 0;
  uint32_t self_index_ = Members::kNone;
  uint32_t accuser_;  // A hash of one's id.

  // The others.
  MemberTable table_;
  HubWatch watch_;
  Topology topology_;
  std::vector<uint32_t> direct_;  // Indexes of direct peers.
  absl::btree_set<slots::NodeId> links_;
  Overlay overlay_;
  bool overlay_stale_ = false;
  absl::Time rotate_at_;

  // Beats: a round each interval, in steps of kBeatsPerStep.
  absl::Time round_start_;
  size_t next_beat_ = 0;  // Position in direct_.
  absl::Time beat_at_;

  // News.
  UpdateQueue updates_;
  absl::Time push_at_ = absl::InfiniteFuture();  // Of the map's version, to all links.
  absl::Time pushed_at_ = absl::InfinitePast();
  std::vector<slots::NodeId> recent_deaths_;  // Empty again T after the last one.
  uint64_t death_number_ = 0;                 // Of the last one.
  absl::Time died_at_ = absl::InfinitePast();
  slots::MapVersion hinted_map_;  // The newest that NewerMap named, and when.
  absl::Time hinted_at_ = absl::InfinitePast();
  absl::Time sync_at_;  // Not before this.
  int syncs_served_ = 0;
  absl::Time stranger_answered_ = absl::InfinitePast();

  // Judging.
  absl::Time judge_from_;         // Silence before this does not count.
  std::vector<uint32_t> voters_;  // This node too, if it is one.
  bool isolated_ = true;
  LocalHealth health_;
  ProbeRound probe_round_;
  absl::Time probe_at_;
  uint64_t probe_number_ = 0;
  Probes probes_;
  absl::btree_set<slots::NodeId> probed_;  // The targets of probes_.
  Relays relays_;
  Suspicions suspicions_;
  absl::Time suspicions_at_ = absl::InfiniteFuture();
  bool suspicions_stale_ = false;  // suspicions_at_ must be worked out again.
};

}  // namespace slotmesh::gossip

#endif  // SLOTMESH_GOSSIP_MACHINE_H_
