// A simulated cluster of control nodes, with everything that can go wrong, and what must hold after
// every event: no slot is admitted by two nodes at once, what is decided under one version is one
// thing, a log that was taken in changes no more. For tests; one seed is one run, always the same.
//
// Every host is a real ControlNode on simulated disks, over a simulated bus; beside it stands as
// much of an engine as leases need: it goes by the pictures that it has got, a moment late, and by
// the LeaseClock. Hosts start alone, each with a log of its own. Thread-compatible.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_TESTING_CONTROL_SIM_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_TESTING_CONTROL_SIM_H_

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "gossip/sim/chaos.h"
#include "gossip/sim/disk.h"
#include "gossip/sim/hosts.h"
#include "gossip/sim/links.h"
#include "gossip/sim/network.h"
#include "gossip/sim/scheduler.h"
#include "node/cluster/control/control_node.h"
#include "node/cluster/control/disk_backlog.h"
#include "slots/ledger/storage.h"
#include "slots/ledger/testing/log_disk_sim.h"

namespace slotmesh::node {

struct ControlSimOptions {
  uint64_t seed = 1;
  int nodes = 3;
  int arbiters = 0;  // The last ones.
  absl::Duration node_timeout = absl::Seconds(3);
  sim::LinkFaults faults;
  // Nodes of different logs or generations claim the same slots. Only those of one generation of
  // one log must have one writer.
  bool claims_conflict = false;
  bool verbose = false;  // Note each new view.
  // Above 0: the hosts begin as one cluster, in shards of so many that share all slots out, of
  // which the first `voters` hosts vote; not each alone. Slots do not change shards then.
  int shard_size = 0;
  int voters = 5;
  int spare_hosts = 0;      // The last ones are outside that cluster, and start down.
  size_t fixed_voters = 0;  // The directive cluster-voters.
  int old_hosts = 0;        // The last ones speak `old_protocol`.
  uint32_t old_protocol = 3;
  bool boots_repeat = false;       // SAFETY 1 left out: a host's processes are one to all others.
  bool keeps_every_write = false;  // As with appendfsync always.
  bool hostnames = false;          // Each host announces the name "host-<number>".
  // How late an engine takes up a picture, at most.
  absl::Duration engine_lag_max = absl::Milliseconds(20);
};

class ControlSim {
 public:
  using Done = std::function<void(const absl::Status&)>;

  explicit ControlSim(const ControlSimOptions& options);
  ~ControlSim();

  sim::Scheduler& scheduler() { return scheduler_; }
  sim::Hosts& hosts() { return hosts_; }
  sim::Links& links() { return links_; }
  int size() const { return options_.nodes; }
  int members() const { return options_.nodes - options_.spare_hosts; }
  const ControlSimOptions& options() const { return options_; }

  // Null while the host is down.
  ControlNode* node(int host) { return processes_[host] ? processes_[host]->node.get() : nullptr; }
  // The bus address of a place. A host starts at the place with its own number.
  static std::string AddressOf(int place);
  int HostAt(const std::string& address) const;  // -1 where nobody lives.
  // The host that is this node now, -1 if none is.
  int HostOf(const slots::NodeId& node) const;

  // Called when a host has a new map.
  void OnMap(std::function<void(int host, const slots::MapVersion& version)> listener) {
    on_map_ = std::move(listener);
  }
  const sim::Traffic& traffic(int host) const { return network_->traffic(host); }
  void ResetTraffic() { network_->ResetTraffic(); }
  // These three concern the host's present process. REQUIRES: it is up.
  size_t streams(int host) const { return processes_[host]->linked.size(); }
  // Streams and questions for which it has opened a connection.
  uint64_t dials(int host) const { return processes_[host]->dials; }
  // Steps that come more than a tenth of a millisecond after the one before.
  uint64_t wakeups(int host) const { return processes_[host]->wakeups; }

  // Commands of the engine's. Each does nothing while the host is not running.
  void Meet(int host, const std::string& address);
  void Meet(int host, int other) { Meet(host, AddressOf(places_[other])); }
  void Propose(int host, const ledger::Change& change, Done done);
  // Takes slots from the host's own shard: their writes are held until the outcome is known.
  void GiveAway(int host, const ledger::Change& change, const slots::SlotSet& slots);
  void ChangeLibraries(int host, ledger::LibrariesChanged change, std::vector<LibraryText> texts,
                       Done done);
  void ChangeConfig(int host, ConfigProposal proposal, Done done);
  void Reset(int host, bool hard, Done done);
  void AcceptEmpty(int host);
  void RecoverQuorum(int host, Done done);
  // What the present process says of itself from now on: that, and its addresses.
  void Label(int host, const slots::NodeLabels& labels, slots::AnnouncedPorts for_clients = {});
  void SetHasKeys(int host, bool has_keys);
  // The host's engine is at one thing for long, or goes on.
  void SetEngineSilent(int host, bool silent);
  // How far the host's data is in its shard's stream; 0: it has no copy.
  void SetOffset(int host, uint64_t offset, std::optional<uint64_t> held_keys = std::nullopt);
  // What the engine goes by.
  const ClusterPicture& picture(int host) const { return *processes_[host]->engine.picture; }
  std::shared_ptr<const ClusterPicture> shared_picture(int host) const {
    return processes_[host]->engine.picture;
  }
  // The node and process that the host is. REQUIRES: it is up.
  const slots::NodeId& IdOf(int host) const { return processes_[host]->id; }
  slots::BootId BootOf(int host) const { return processes_[host]->boot; }
  // The shard that the host's engine would admit writes for now, null if none.
  const slots::ShardInfo* ShardAdmitted(int host);
  // The slots whose writes the host's engine would admit now.
  slots::SlotSet Admitted(int host);

  // control_sim_addresses.cc. A name "host-<number>" resolves to that host's current address, and
  // kServiceName to the addresses of all hosts.
  static constexpr std::string_view kServiceName = "service";
  // Puts each host at places[host]. REQUIRES: the places differ, and the hosts that move are down.
  void Relocate(std::vector<int> places);
  const std::vector<int>& places() const { return places_; }
  // Gives this seed to the host's later processes.
  void AddSeed(int host, std::string_view name);
  uint64_t lookups() const { return lookups_; }

  // control_sim_folders.cc
  struct Folder {
    // The files of the ledger, of the node's record and of the libraries, by name.
    std::vector<std::map<std::string, std::string>> disks;
    std::shared_ptr<const ledger::View> stored_view;
  };
  Folder CopyFolder(int host);
  void PutFolder(int host, const Folder& folder);  // REQUIRES: the host is down.
  void SetWrongSecret(int host, bool wrong);       // REQUIRES for a change: the host is down.
  // True if the host's picture has that fault with the node of `other`.
  bool HasFault(int host, PeerFault::Kind kind, int other);

  // The process dies (at once, or at the n-th disk call from now on), the machine loses its power.
  void CrashFor(int host, absl::Duration time);
  void CrashAtDiskCall(int host, uint64_t calls);
  // The host crashes and loses the ledger's folder, but no other file.
  void LoseLedgerFor(int host, absl::Duration time);
  void AddDisksTo(sim::Chaos& chaos);
  // control_sim_disks.cc. Each sync takes `time` longer, also a running one. An infinite one hangs.
  void SlowDisk(int host, absl::Duration time) { slow_disks_[host] = time; }
  void FillDisk(int host, bool full);
  // No more faults: everybody up and connected, messages arrive.
  void Heal();

  // Everybody who runs has one and the same map, and nobody is sealed.
  bool AllAgree();
  bool AnySealed();
  // Logs that anybody is of.
  std::set<slots::LogId> Logs();
  uint64_t leases_seen() const { return leases_seen_; }
  uint64_t joins_seen() const { return joined_.size(); }
  bool WasNoted(std::string_view text) const;
  std::string Describe();

 private:
  struct FrameMessage {
    bus::Sender sender;
    slots::NodeId to;
    bus::Frame frame;
  };
  struct AskMessage {
    uint64_t ask = 0;
    std::string method;
    std::string payload;
    slots::NodeId node;  // ControlOutput::Ask::node.
    slots::NodeId from;
  };
  struct AnswerMessage {
    uint64_t ask = 0;
    absl::StatusOr<std::string> answer = absl::UnknownError("");
  };
  // A stream is opened: by whom, to whom. `accepted` is the answer.
  struct ConnectMessage {
    slots::NodeId from;
    slots::NodeId to;
    bool accepted = false;
  };
  struct ResetMessage {  // The stream is gone.
    slots::NodeId from;
  };
  using Message = std::variant<FrameMessage, AskMessage, AnswerMessage, ConnectMessage,
                               ResetMessage, PeerRefused>;

  struct Engine {
    std::shared_ptr<const ClusterPicture> picture = std::make_shared<ClusterPicture>();
    uint64_t number = 0;  // Of the picture.
    LeaseClock lease;
    slots::SlotSet fenced;
    bool has_keys = false;
  };
  struct Peer {
    std::string address;
    bool keep = false;
    absl::Time used = absl::InfinitePast();  // By the last frame to it.
  };
  // What dies with the process.
  struct Process {
    sim::Random random{0};
    std::unique_ptr<ledger::SimLogDisk> ledger_disk;
    std::unique_ptr<ledger::SimLogDisk> file_disk;
    std::unique_ptr<ledger::SimLogDisk> library_disk;
    DiskQueue queue;
    DiskBacklog backlog;
    const DiskWrite* writing = nullptr;
    std::unique_ptr<ledger::FileStorage> storage;
    std::unique_ptr<NodeFile> file;
    std::unique_ptr<ControlNode> node;
    Engine engine;
    slots::BootId boot = 0;
    slots::NodeId id;
    slots::LogId log;
    std::map<slots::NodeId, Peer> peers;
    std::map<slots::NodeId, int> linked;                 // And the host that it was then.
    std::map<int, absl::Time> heard;                     // The last frame of each host.
    std::map<uint64_t, std::pair<int, uint64_t>> calls;  // Who waits for the answer.
    uint64_t next_call = 0;
    std::map<uint64_t, bool> asks;  // Open ones.
    std::map<uint64_t, Done> proposals;
    uint64_t next_proposal = 0;
    uint64_t pictures = 0;
    uint64_t dials = 0;
    uint64_t wakeups = 0;
    absl::Time stepped = absl::InfinitePast();
    std::shared_ptr<const ledger::View> unstored;  // Waits for StoreView.
    sim::EventId tick;
  };

  static std::string IpOf(int place);
  void KeepHostnames(int host);
  void GiveHints(int host);
  void PerformLookup(int host, const std::string& name);
  slots::NodeInfo InfoOf(int host) const;
  uint32_t ProtocolOf(int host) const;
  bool Runs(int host) const { return hosts_.IsRunning(host) && processes_[host] != nullptr; }
  // control_sim_form.cc: puts on the disks what a cluster has left there.
  void Form();
  ledger::View FormedView(const std::vector<slots::NodeId>& ids, const slots::LogId& log,
                          sim::Random& random) const;
  void FormHost(int host, const NodeRecord& record, ledger::ServerId server,
                const ledger::SnapshotPtr& snapshot);
  std::array<sim::SimDisk*, 3> DisksOf(int host);
  void ForgetId(int host);
  // Why the bus of `to` refuses the process at `from` that calls itself `node`.
  std::optional<PeerFault::Kind> RefusalOf(int from, int to, const slots::NodeId& node);
  void Refuse(int from, int to, const slots::NodeId& node, PeerFault::Kind kind);
  void Report(int host, LocalState local);
  void Start(int host);
  void Stop(int host);
  void DieSoon(int host, absl::Duration away);
  void DieOfDisk(int host);
  void TakeWrites(int host);
  void Write(int host, absl::Time begun);
  void Step(int host, const ControlInput& input);
  void Perform(int host, ControlOutput out);
  void PerformPeers(int host, ControlOutput& out);
  void PerformAsk(int host, const ControlOutput::Ask& ask);
  void ProposeGiving(int host, const ledger::Change& change, const slots::SlotSet& slots);
  void TakePicture(int host, std::shared_ptr<const ClusterPicture> picture);
  void StoreView(int host, std::shared_ptr<const ledger::View> view);
  void ScheduleTick(int host);
  void Connect(int host);
  void Dial(int host, const slots::NodeId& peer);
  void Unlink(int host, const slots::NodeId& peer);
  void Transmit(int from, int to, Message message);
  void Handle(int from, int to, Message message);
  void On(int from, int to, FrameMessage message);
  void On(int from, int to, AskMessage message);
  void On(int from, int to, AnswerMessage message);
  void On(int from, int to, ConnectMessage message);
  void On(int from, int to, ResetMessage message);
  void On(int, int to, const PeerRefused& message) { Step(to, message); }

  void CheckNode(int host);
  void CheckDecided(int host);
  void CheckRemembered(int host);
  void CheckAdmitted(int host);
  void CheckAdmitted(int host, int other, const slots::SlotSet& mine);
  void Finding(int host, const std::string& what);
  void Note(int host, const std::string& what);

  const ControlSimOptions options_;
  sim::Scheduler scheduler_;
  sim::Hosts hosts_;
  sim::Links links_;
  sim::Random random_;
  std::unique_ptr<sim::Network<Message>> network_;
  std::vector<std::unique_ptr<sim::SimDisk>> ledger_disks_;
  std::vector<std::unique_ptr<sim::SimDisk>> file_disks_;
  std::vector<std::unique_ptr<sim::SimDisk>> library_disks_;
  std::map<int, std::shared_ptr<const ledger::View>> stored_views_;  // The view files, by host.
  std::vector<std::unique_ptr<Process>> processes_;
  slots::BootId boots_ = 0;
  std::map<int, absl::Duration> slow_disks_;

  // What everybody must agree on: the hash of the view for each log, generation and sequence.
  std::map<std::tuple<slots::LogId, uint64_t, uint64_t>, uint64_t> decided_;
  // Logs that another log has taken in, and how far each log was ever seen to go sealed.
  std::map<slots::LogId, uint64_t> joined_;
  std::map<slots::LogId, uint64_t> sealed_;
  std::vector<slots::MapVersion> checked_;  // By host.
  std::map<std::string, int> addresses_;
  std::vector<int> places_;  // By host.
  std::map<int, std::vector<AddressHint>> seeds_;
  std::map<int, std::vector<AddressHint>> hostnames_;  // Stands for nodes.conf.
  uint64_t lookups_ = 0;
  std::set<int> wrong_secrets_;
  std::map<slots::NodeId, int> ids_;  // Of processes that run.
  std::function<void(int, const slots::MapVersion&)> on_map_;
  uint64_t leases_seen_ = 0;
  std::vector<std::string> notes_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_TESTING_CONTROL_SIM_H_
