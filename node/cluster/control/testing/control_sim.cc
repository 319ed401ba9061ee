#include "node/cluster/control/testing/control_sim.h"

#include <algorithm>

#include "absl/strings/numbers.h"
#include "slots/base/strings.h"
#include "slots/ledger/testing/change_name.h"

namespace slotmesh::node {
namespace {

constexpr absl::Duration kReconnectInterval = absl::Milliseconds(200);
constexpr absl::Duration kStoreDelay = absl::Milliseconds(100);
// As long as the bus keeps a stream that nobody wants or uses.
constexpr absl::Duration kIdleStreamLasts = absl::Seconds(60);

}  // namespace

ControlSim::ControlSim(const ControlSimOptions& options)
    : options_(options),
      scheduler_(options.seed),
      hosts_(scheduler_,
             {.count = options.nodes, .drift_ppm_max = 500, .offset_max = absl::Hours(1)}),
      links_(scheduler_, options.faults),
      random_(scheduler_.random().Fork(0xc0)),
      checked_(static_cast<size_t>(options.nodes)) {
  network_ = std::make_unique<sim::Network<Message>>(
      hosts_, links_,
      [this](int from, int to, Message message) { Handle(from, to, std::move(message)); });
  for (int host = 0; host < options.nodes; ++host) {
    const auto label = static_cast<uint64_t>(host);
    ledger_disks_.push_back(std::make_unique<sim::SimDisk>(scheduler_.random().Fork(label)));
    file_disks_.push_back(std::make_unique<sim::SimDisk>(scheduler_.random().Fork(100 + label)));
    library_disks_.push_back(std::make_unique<sim::SimDisk>(scheduler_.random().Fork(200 + label)));
    processes_.emplace_back();
    addresses_[AddressOf(host)] = host;
    places_.push_back(host);
  }
  if (options.shard_size > 0) Form();
  hosts_.OnCrash([this](int host) { Stop(host); });
  hosts_.OnStart([this](int host) { Start(host); });
  for (int host = 0; host < options.nodes; ++host) {
    hosts_.Crash(host);  // They start one after the other.
    if (host >= members()) continue;
    scheduler_.After(absl::Milliseconds(random_.Below(300)), [this, host] { hosts_.Start(host); });
  }
}

ControlSim::~ControlSim() = default;

uint32_t ControlSim::ProtocolOf(int host) const {
  return host >= options_.nodes - options_.old_hosts ? options_.old_protocol
                                                     : bus::kProtocolVersion;
}

void ControlSim::Start(int host) {
  auto process = std::make_unique<Process>();
  // A cluster that was formed knows its members' first processes by these.
  const bool formed = options_.shard_size > 0 && boots_ < static_cast<uint64_t>(members());
  const bool by_host = formed || options_.boots_repeat;
  process->boot = by_host ? static_cast<slots::BootId>(host) + 1 : boots_ + 1;
  ++boots_;
  process->random = scheduler_.random().Fork(1000 + process->boot);
  process->ledger_disk = std::make_unique<ledger::SimLogDisk>(*ledger_disks_[host]);
  process->file_disk = std::make_unique<ledger::SimLogDisk>(*file_disks_[host]);
  process->library_disk = std::make_unique<ledger::SimLogDisk>(*library_disks_[host]);
  DiskQueue& queue = process->queue;
  process->storage = std::make_unique<ledger::FileStorage>(
      queue.Wrap(*process->ledger_disk, DiskContent::kLedger));
  process->file = MakeNodeFile(queue.Wrap(*process->file_disk, DiskContent::kLedger), "nodes.conf");
  ControlOptions options;
  options.boot = process->boot;
  options.node_timeout = options_.node_timeout;
  options.info = InfoOf(host);
  options.protocol = ProtocolOf(host);
  options.keeps_every_write = options_.keeps_every_write;
  ControlOutput out;
  ControlNode::Files files{
      queue,
      *process->file,
      *process->storage,
      queue.Wrap(*process->library_disk, DiskContent::kShared),
      {queue.Wrap(*process->file_disk, DiskContent::kShared), "nodes.conf.shared"}};
  files.stored_view = stored_views_[host];
  absl::StatusOr<std::unique_ptr<ControlNode>> node =
      ControlNode::Open(options, files, hosts_.LocalNow(host), process->random, &out);
  // It is started again until there is room.
  if (absl::IsResourceExhausted(node.status())) return DieSoon(host, absl::Milliseconds(200));
  if (!node.ok()) return Finding(host, node.status().ToString());
  process->node = *std::move(node);
  process->id = process->node->self();
  process->log = process->node->ledger().log();
  if (out.picture != nullptr) process->engine.picture = out.picture;
  ids_.emplace(process->id, host);
  processes_[host] = std::move(process);
  scheduler_.Trace(static_cast<uint64_t>(host), boots_);
  Perform(host, std::move(out));
  ScheduleTick(host);
  GiveHints(host);
  if (options_.fixed_voters != 0) Report(host, {});
  hosts_.After(host, kReconnectInterval * random_.Fraction(), [this, host] { Connect(host); });
}

// The process dies and the machine loses its power.
void ControlSim::Stop(int host) {
  Note(host, "stops");
  if (processes_[host] != nullptr) {
    for (const auto& [peer, other] : processes_[host]->linked) {
      if (random_.Percent(70)) Transmit(host, other, ResetMessage{processes_[host]->id});
    }
    ForgetId(host);
    KeepHostnames(host);
  }
  processes_[host] = nullptr;
  checked_[host] = {};
  ledger_disks_[host]->Crash();
  file_disks_[host]->Crash();
  library_disks_[host]->Crash();
}

void ControlSim::CrashFor(int host, absl::Duration time) {
  hosts_.Crash(host);
  scheduler_.After(time, [this, host] { hosts_.Start(host); });
}

void ControlSim::LoseLedgerFor(int host, absl::Duration time) {
  CrashFor(host, time);
  ledger_disks_[host]->Wipe();
}

// As in a real node, the write comes late. A crash before it leaves the older view.
void ControlSim::StoreView(int host, std::shared_ptr<const ledger::View> view) {
  if (std::exchange(processes_[host]->unstored, std::move(view)) != nullptr) return;
  hosts_.After(host, kStoreDelay, [this, host] {
    stored_views_[host] = std::exchange(processes_[host]->unstored, nullptr);
  });
}

void ControlSim::AddDisksTo(sim::Chaos& chaos) {
  for (int host = 0; host < size(); ++host) {
    for (sim::SimDisk* disk : DisksOf(host)) chaos.AddDisk(host, *disk);
  }
}

// Not from inside a step.
void ControlSim::DieSoon(int host, absl::Duration away) {
  scheduler_.After(absl::ZeroDuration(), [this, host, away, life = hosts_.life(host)] {
    if (hosts_.life(host) == life) CrashFor(host, away);
  });
}

void ControlSim::CrashAtDiskCall(int host, uint64_t calls) {
  if (processes_[host] == nullptr) return;
  const bool file = random_.Percent(30);
  if (file && calls % 2 == 0) return processes_[host]->library_disk->StopAfter(calls % 8);
  if (file) return processes_[host]->file_disk->StopAfter(calls % 8);  // It is used less.
  processes_[host]->ledger_disk->StopAfter(calls);
}

int ControlSim::HostOf(const slots::NodeId& node) const {
  const auto found = ids_.find(node);
  return found == ids_.end() ? -1 : found->second;
}

// --- Commands.

void ControlSim::Meet(int host, const std::string& address) {
  if (!hosts_.IsUp(host)) return;
  // Once it runs: it may be paused.
  hosts_.After(host, absl::ZeroDuration(),
               [this, host, address] { Step(host, MeetNode{address}); });
}

void ControlSim::Propose(int host, const ledger::Change& change, Done done) {
  if (!Runs(host)) return;
  Process& process = *processes_[host];
  const uint64_t ticket = ++process.next_proposal;
  const std::string name(ledger::ChangeName(change));
  Note(host, StrCat("proposes ", name, " ", ticket));
  process.proposals.emplace(
      ticket, [this, host, name, ticket, done = std::move(done)](const absl::Status& status) {
        Note(host, StrCat(name, " ", ticket, ": ", ToStd(status.message())));
        if (done) done(status);
      });
  Step(host, ProposeChange{ticket, change});
}

void ControlSim::GiveAway(int host, const ledger::Change& change, const slots::SlotSet& slots) {
  if (!Runs(host) || processes_[host]->engine.fenced.Intersects(slots)) return;
  processes_[host]->engine.fenced |= slots;
  ProposeGiving(host, change, slots);
}

void ControlSim::ProposeGiving(int host, const ledger::Change& change,
                               const slots::SlotSet& slots) {
  Propose(host, change, [this, host, change, slots](const absl::Status& status) {
    if (absl::IsUnavailable(status)) return ProposeGiving(host, change, slots);
    processes_[host]->engine.fenced -= slots;
    CheckAdmitted(host);
  });
}

void ControlSim::ChangeLibraries(int host, ledger::LibrariesChanged change,
                                 std::vector<LibraryText> texts, Done done) {
  if (!Runs(host)) return;
  Process& process = *processes_[host];
  const uint64_t ticket = ++process.next_proposal;
  Note(host, StrCat("changes libraries ", ticket));
  process.proposals.emplace(ticket, std::move(done));
  Step(host, node::ChangeLibraries{ticket, std::move(change), std::move(texts)});
}

void ControlSim::ChangeConfig(int host, ConfigProposal proposal, Done done) {
  if (!Runs(host)) return;
  Process& process = *processes_[host];
  const uint64_t ticket = ++process.next_proposal;
  Note(host, StrCat("changes the configuration ", ticket));
  process.proposals.emplace(ticket, std::move(done));
  Step(host, node::ChangeConfig{ticket, std::move(proposal)});
}

void ControlSim::Reset(int host, bool hard, Done done) {
  if (!Runs(host)) return;
  Process& process = *processes_[host];
  const uint64_t ticket = ++process.next_proposal;
  Note(host, StrCat("resets ", hard ? "hard " : "soft ", ticket));
  process.proposals.emplace(ticket, std::move(done));
  Step(host, ResetNode{ticket, hard});
}

void ControlSim::AcceptEmpty(int host) {
  if (Runs(host)) Step(host, node::DataAccepted{});
}

void ControlSim::RecoverQuorum(int host, Done done) {
  if (!Runs(host)) return;
  Process& process = *processes_[host];
  const uint64_t ticket = ++process.next_proposal;
  process.proposals.emplace(ticket, std::move(done));
  Step(host, node::RecoverQuorum{ticket});
}

void ControlSim::Label(int host, const slots::NodeLabels& labels,
                       slots::AnnouncedPorts for_clients) {
  if (!Runs(host)) return;
  slots::NodeInfo info = InfoOf(host);
  info.labels = labels;
  info.for_clients = for_clients;
  Step(host, AnnounceSelf{info});
}

void ControlSim::Report(int host, LocalState local) {
  local.fixed_voters = options_.fixed_voters;
  Step(host, local);
}

void ControlSim::SetHasKeys(int host, bool has_keys) {
  if (!Runs(host)) return;
  processes_[host]->engine.has_keys = has_keys;
  LocalState local;
  local.has_keys = has_keys;
  Report(host, local);
}

void ControlSim::SetEngineSilent(int host, bool silent) {
  if (Runs(host)) Step(host, EngineSilent{silent});
}

void ControlSim::SetOffset(int host, uint64_t offset, std::optional<uint64_t> held_keys) {
  if (!Runs(host)) return;
  LocalState local;
  local.has_keys = processes_[host]->engine.has_keys;
  local.replication_offset = offset;
  local.held_keys = held_keys;
  const slots::ShardInfo* shard =
      processes_[host]->engine.picture->map->ShardOf(processes_[host]->id);
  if (shard != nullptr) local.primary = shard->primary;
  Report(host, local);
}

const slots::ShardInfo* ControlSim::ShardAdmitted(int host) {
  if (processes_[host] == nullptr) return nullptr;
  const Engine& engine = processes_[host]->engine;
  const ClusterPicture& picture = *engine.picture;
  const slots::ShardInfo* shard = picture.map->ShardOf(processes_[host]->id);
  const int64_t now = absl::ToUnixNanos(hosts_.LocalNow(host));
  const bool admits = shard != nullptr && shard->primary == processes_[host]->id &&
                      !picture.data_missing && engine.lease.Holds(picture.lease_tenure, now);
  return admits ? shard : nullptr;
}

slots::SlotSet ControlSim::Admitted(int host) {
  const slots::ShardInfo* shard = ShardAdmitted(host);
  return shard == nullptr ? slots::SlotSet() : shard->slots - processes_[host]->engine.fenced;
}

// --- The process and its surroundings.

void ControlSim::Step(int host, const ControlInput& input) {
  if (processes_[host] == nullptr) return;
  ControlOutput out;
  Process& process = *processes_[host];
  if (scheduler_.now() - std::exchange(process.stepped, scheduler_.now()) > absl::Microseconds(100))
    ++process.wakeups;
  const absl::Status status = process.node->Step(hosts_.LocalNow(host), input, &out);
  if (absl::IsResourceExhausted(status) && process.node->founding()) return DieOfDisk(host);
  if (!status.ok()) return Finding(host, status.ToString());
  TakeWrites(host);
  Perform(host, std::move(out));
  ScheduleTick(host);
}

void ControlSim::Perform(int host, ControlOutput out) {
  Process& process = *processes_[host];
  for (std::string& note : out.notes) {
    Note(host, note);
  }
  for (const std::string& warning : out.warnings) Note(host, warning);
  PerformPeers(host, out);
  for (ControlOutput::Send& send : out.sends) {
    const auto linked = process.linked.find(send.to);
    const auto peer = process.peers.find(send.to);
    const int to = linked != process.linked.end() ? linked->second
                   : peer != process.peers.end()  ? HostAt(peer->second.address)
                                                  : -1;
    if (to < 0 || to == host) continue;
    if (peer != process.peers.end()) {
      const bool dialing = scheduler_.now() - peer->second.used < kReconnectInterval;
      peer->second.used = scheduler_.now();
      if (!dialing && !peer->second.keep) Dial(host, send.to);
    }
    const bus::Sender sender{process.id, process.boot, process.log,
                             std::min(ProtocolOf(host), ProtocolOf(to))};
    Transmit(host, to, FrameMessage{sender, send.to, std::move(send.frame)});
  }
  for (const ControlOutput::Ask& ask : out.asks) PerformAsk(host, ask);
  for (const std::string& name : out.lookups) PerformLookup(host, name);
  for (ControlOutput::Answer& answer : out.answers) {
    const auto call = process.calls.find(answer.call);
    if (call == process.calls.end()) continue;
    Transmit(host, call->second.first,
             AnswerMessage{call->second.second, std::move(answer.answer)});
    process.calls.erase(call);
  }
  if (out.store != nullptr) StoreView(host, out.store);
  if (out.picture != nullptr) TakePicture(host, out.picture);
  if (out.lease.has_value()) {
    const bool any = out.lease->until != absl::InfinitePast();
    process.engine.lease.Set(out.lease->tenure, any ? absl::ToUnixNanos(out.lease->until) : 0);
  }
  // An outcome comes to the engine after the picture, as posted tasks do.
  for (const ControlOutput::Decided& decided : out.decided) {
    hosts_.After(host, options_.engine_lag_max, [this, host, decided] {
      const auto found = processes_[host]->proposals.find(decided.ticket);
      if (found == processes_[host]->proposals.end()) return;
      const Done done = std::move(found->second);
      processes_[host]->proposals.erase(found);
      if (done) done(decided.status);
    });
  }
  CheckNode(host);
}

void ControlSim::PerformPeers(int host, ControlOutput& out) {
  Process& process = *processes_[host];
  if (out.self.has_value()) {
    for (const auto& [peer, other] : process.linked) {
      Transmit(host, other, ResetMessage{process.id});
    }
    process.linked.clear();
    process.peers.clear();
    ids_.erase(process.id);
    process.id = *out.self;
    ids_[process.id] = host;
  }
  if (out.log.has_value()) process.log = *out.log;
  for (ControlOutput::Peer& peer : out.peers) {
    Peer& known = process.peers[peer.node];
    known.address = std::move(peer.address);
    if (!std::exchange(known.keep, peer.keep) && peer.keep) Dial(host, peer.node);
  }
  for (const slots::NodeId& node : out.removed) {
    process.peers.erase(node);
    const auto linked = process.linked.find(node);
    if (linked == process.linked.end()) continue;
    Transmit(host, linked->second, ResetMessage{process.id});
    Unlink(host, node);
  }
}

void ControlSim::PerformAsk(int host, const ControlOutput::Ask& ask) {
  processes_[host]->asks[ask.ask] = true;
  const auto fail = [this, host, id = ask.ask](absl::Status status) {
    if (processes_[host]->asks.erase(id) > 0) Step(host, Answered{id, std::move(status)});
  };
  const int to = HostAt(ask.address);
  if (to < 0 || !hosts_.IsUp(to)) {
    hosts_.After(host, absl::Milliseconds(5),
                 [fail] { fail(absl::UnavailableError("nobody there")); });
    return;
  }
  ++processes_[host]->dials;
  hosts_.After(host, ControlNode::kAskTimeout,
               [fail] { fail(absl::DeadlineExceededError("no answer")); });
  Transmit(host, to, AskMessage{ask.ask, ask.method, ask.payload, ask.node, processes_[host]->id});
}

void ControlSim::TakePicture(int host, std::shared_ptr<const ClusterPicture> picture) {
  const absl::Duration lag = options_.engine_lag_max * random_.Fraction();
  const uint64_t number = ++processes_[host]->pictures;
  hosts_.After(host, lag, [this, host, number, picture = std::move(picture)]() mutable {
    Engine& engine = processes_[host]->engine;
    if (number <= engine.number) return;  // A later one has overtaken it.
    engine.number = number;
    engine.picture = std::move(picture);
    CheckAdmitted(host);
  });
}

void ControlSim::ScheduleTick(int host) {
  Process& process = *processes_[host];
  scheduler_.Cancel(process.tick);
  const absl::Time next =
      std::max(process.node->NextDeadline(), hosts_.LocalNow(host) + absl::Milliseconds(1));
  process.tick = hosts_.At(host, next, [this, host] { Step(host, TimePassed{}); });
}

// Tries all streams that are wanted and do not stand, again and again; streams over cut wires
// break.
void ControlSim::Connect(int host) {
  Process& process = *processes_[host];
  std::vector<slots::NodeId> broken;
  for (const auto& [peer, other] : process.linked) {
    const auto known = process.peers.find(peer);
    const bool idle =
        known != process.peers.end() && !known->second.keep &&
        scheduler_.now() - std::max(known->second.used, process.heard[other]) > kIdleStreamLasts;
    if (idle) Transmit(host, other, ResetMessage{process.id});
    if (idle || (links_.IsCut(host, other) && random_.Percent(20))) broken.push_back(peer);
  }
  for (const slots::NodeId& peer : broken) Unlink(host, peer);
  for (const auto& [peer, known] : process.peers) {
    if (known.keep) Dial(host, peer);
  }
  hosts_.After(host, kReconnectInterval * (0.75 + random_.Fraction() / 2),
               [this, host] { Connect(host); });
}

void ControlSim::Dial(int host, const slots::NodeId& peer) {
  Process& process = *processes_[host];
  if (process.linked.contains(peer)) return;
  const int other = HostAt(process.peers[peer].address);
  if (other >= 0 && hosts_.IsUp(other)) ++process.dials;
  Transmit(host, other, ConnectMessage{process.id, peer});
}

void ControlSim::Unlink(int host, const slots::NodeId& peer) {
  if (processes_[host]->linked.erase(peer) > 0) {
    // Not from inside a step.
    hosts_.After(host, absl::ZeroDuration(), [this, host, peer] {
      Step(host, LinkChanged{peer, false});
    });
  }
}

void ControlSim::Transmit(int from, int to, Message message) {
  if (to < 0 || to == from) return;
  const auto* frame = std::get_if<FrameMessage>(&message);
  const auto* answer = std::get_if<AnswerMessage>(&message);
  const auto* ask = std::get_if<AskMessage>(&message);
  const size_t payload = frame != nullptr    ? frame->frame.payload.size()
                         : ask != nullptr    ? ask->payload.size()
                         : answer != nullptr ? answer->answer.value_or("").size()
                                             : 0;
  network_->Send(from, to, std::move(message), payload + gossip::kFrameBytes);
}

void ControlSim::Handle(int from, int to, Message message) {
  if (processes_[to] == nullptr) return;
  std::visit([&](auto& what) { On(from, to, std::move(what)); }, message);
}

void ControlSim::On(int from, int to, FrameMessage message) {
  if (message.to != processes_[to]->id) return;  // Another node answers at that address.
  if (RefusalOf(from, to, message.sender.node).has_value()) return;
  processes_[to]->heard[from] = scheduler_.now();
  Step(to, FrameCame{message.sender, std::move(message.frame)});
}

void ControlSim::On(int from, int to, AskMessage message) {
  if (const std::optional<PeerFault::Kind> refusal = RefusalOf(from, to, message.from)) {
    const absl::StatusCode code = *refusal == PeerFault::Kind::kCredentials
                                      ? absl::StatusCode::kUnauthenticated
                                      : absl::StatusCode::kAlreadyExists;
    return Transmit(to, from, AnswerMessage{message.ask, absl::Status(code, "refused")});
  }
  Process& process = *processes_[to];
  const uint64_t call = ++process.next_call;
  if (message.node.is_zero() || message.node == process.id) {
    process.calls[call] = {from, message.ask};
  } else {
    Transmit(to, from, AnswerMessage{message.ask, absl::UnavailableError("another node answers")});
  }
  Step(to, RpcRequest{call, std::move(message.method), std::move(message.payload), /*proven=*/true,
                      std::min(ProtocolOf(from), ProtocolOf(to))});
}

void ControlSim::On(int, int to, AnswerMessage message) {
  if (processes_[to]->asks.erase(message.ask) == 0) return;
  Step(to, Answered{message.ask, std::move(message.answer)});
}

void ControlSim::On(int from, int to, ConnectMessage message) {
  Process& process = *processes_[to];
  if (message.to != process.id) return;
  if (const std::optional<PeerFault::Kind> refusal = RefusalOf(from, to, message.from)) {
    return Refuse(from, to, message.from, *refusal);
  }
  if (!message.accepted) Transmit(to, from, ConnectMessage{process.id, message.from, true});
  const auto [link, is_new] = process.linked.emplace(message.from, from);
  if (!is_new && link->second == from) return;
  if (!is_new) {  // The stream of another process with that id is replaced.
    Transmit(to, std::exchange(link->second, from), ResetMessage{process.id});
    Step(to, LinkChanged{message.from, false});
  }
  Step(to, LinkChanged{message.from, true});
}

void ControlSim::On(int from, int to, ResetMessage message) {
  const auto link = processes_[to]->linked.find(message.from);
  if (link == processes_[to]->linked.end() || link->second != from) return;
  processes_[to]->linked.erase(link);
  Step(to, LinkChanged{message.from, false});
}

void ControlSim::Heal() {
  slow_disks_.clear();
  links_.HealAll();
  links_.SetFaults({});
  for (int host = 0; host < size(); ++host) {
    hosts_.Starve(host, absl::ZeroDuration());
    hosts_.Start(host);
  }
}

}  // namespace slotmesh::node
