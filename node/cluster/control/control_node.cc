#include "node/cluster/control/control_node.h"

#include <algorithm>
#include <utility>

#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// Loads the node's record and checks it against the stored log. A new node gets a new record.
absl::StatusOr<NodeRecord> LoadRecord(const ControlNode::Files& files, absl::BitGenRef random,
                                      bool* ledger_was_empty, ControlOutput* out) {
  absl::StatusOr<std::optional<NodeRecord>> saved_record = files.file.Load();
  if (!saved_record.ok()) return saved_record.status();
  const absl::StatusOr<ledger::StoredLog> stored = files.storage.Load();
  if (!stored.ok()) return stored.status();
  const bool empty = stored->server == 0;
  *ledger_was_empty = empty;
  NodeRecord record;
  if (saved_record->has_value()) {
    record = **std::move(saved_record);
  } else if (!empty) {
    return absl::DataLossError(
        StrCat("the ledger's folder holds log ", stored->log.ToHex(),
               ", but the node's record is missing. Restore it from a backup. ", kStartAsNewNode));
  } else {
    record.id = slots::NodeId::Random(random);
    record.log = slots::LogId::Random(random);
    record.founder = true;
    const absl::Status saved = files.file.Save(record);
    if (!saved.ok()) return saved;
    out->notes.push_back(StrCat("No cluster configuration found, I'm ", record.id.ToHex()));
  }
  // An earlier start may have replaced a lost folder with one that has no entries.
  const bool has_entries = stored->snapshot != nullptr || !stored->entries.empty();
  if (record.founder && record.begun && (!has_entries || stored->log != record.log)) {
    // The log may still exist on other nodes, so this node must not create it again (SAFETY 10).
    const bool has_map =
        files.stored_view != nullptr && files.stored_view->map.version.log == record.log;
    if (record.peers.empty() && !has_map) {
      return absl::DataLossError(
          StrCat("the ledger's folder does not hold log ", record.log.ToHex(),
                 ", which this node created. Restore the folder from a backup. ", kStartAsNewNode));
    }
    record.founder = false;
  }
  return record;
}

bool ConfirmsStorage(std::string_view method) {
  return BusSecret::Handles(method) || method == kAskStageConfig || method == kAskKeepLibraries;
}

}  // namespace

ControlNode::ControlNode(const ControlOptions& options, const Files& files, NodeRecord record,
                         absl::Time now, absl::BitGenRef random, ControlOutput* out)
    : options_(options),
      files_(files),
      random_(random),
      now_(now),
      failover_(options, now),
      lease_(options),
      membership_(options, std::move(record), random, last_ask_, out),
      recovery_(options, now, random, last_ask_),
      stored_map_(options, self(), now),
      guard_(options.node_timeout, now),
      faults_(options.node_timeout),
      router_(options, random, faults_),
      publisher_(options.node_timeout) {}

absl::StatusOr<std::unique_ptr<ControlNode>> ControlNode::Open(const ControlOptions& options,
                                                               const Files& files, absl::Time now,
                                                               absl::BitGenRef random,
                                                               ControlOutput* out) {
  bool ledger_was_empty = false;
  absl::StatusOr<NodeRecord> record = LoadRecord(files, random, &ledger_was_empty, out);
  if (!record.ok()) return record.status();
  std::unique_ptr<ControlNode> node(
      new ControlNode(options, files, *std::move(record), now, random, out));
  const absl::Status status = node->Begin(ledger_was_empty, out);
  if (!status.ok()) return status;
  files.queue.Start();
  return node;
}

absl::Status ControlNode::Begin(bool ledger_was_empty, ControlOutput* out) {
  auto libraries = ReplicatedLibraries::Open(files_.libraries, random_, last_ask_, out);
  if (!libraries.ok()) return libraries.status();
  libraries_ = *std::move(libraries);
  absl::Status status = secret_.Open(files_.secret, files_.make_secret, out);
  if (status.ok()) status = config_.Open(files_.config, files_.make_secret);
  if (!status.ok()) return status;
  OpenGossip();
  status = OpenLog(out);
  if (!status.ok()) return status;
  RestoreStoredMap(ledger_was_empty, out);
  status = TakeMap(out);
  if (!status.ok()) return status;
  return Step(now_, TimePassed{}, out);
}

ControlFacts ControlNode::Facts() const {
  return {.now = now_,
          .self = self(),
          .log = ledger_->log(),
          .view = ledger_->view(),
          .map = map(),
          .leadership = ledger_->leadership(),
          .peers = reports_,
          .local = local_,
          .has_majority = has_majority(),
          .proposals_open = !waiting_.empty(),
          .stranded = stored_map_.IsStranded(now_),
          .keeps_generation = guard_.KeepsGeneration(now_),
          .disk = files_.queue.shared()};
}

BusSecret::Own ControlNode::SecretOwn() const {
  const ControlFacts facts = Facts();
  return {facts, membership_.IsBare(facts), membership_.joining(), membership_.peers()};
}

absl::Status ControlNode::Step(absl::Time now, const ControlInput& input, ControlOutput* out) {
  now_ = std::max(now_, now);
  return gate_.Pass(input, out, [&](const ControlInput& next) { return StepOne(next, out); });
}

absl::Status ControlNode::StepOne(const ControlInput& input, ControlOutput* out) {
  const size_t sends = out->sends.size();
  const size_t answers = out->answers.size();
  const bool from_others =
      std::holds_alternative<FrameCame>(input) || std::holds_alternative<RpcRequest>(input);
  const absl::Status status =
      StepAll(from_others && IsSilent() ? ControlInput(TimePassed{}) : input, out);
  if (IsSilent()) {
    out->sends.resize(sends);
    out->answers.resize(answers);
  }
  return status;
}

absl::Status ControlNode::StepAll(const ControlInput& input, ControlOutput* out) {
  absl::Status status = std::visit([&](const auto& what) { return On(what, out); }, input);
  if (!status.ok()) return status;
  status = StepLedger(ledger::TickInput{}, out);
  if (!status.ok()) return status;
  if (ledger_->is_left_behind()) {
    status = Perform(membership_.OnGenerationAbandoned(out), out);
  } else if (ledger_->is_rolled_back()) {
    status = Perform(membership_.OnRolledBack(out), out);
  }
  if (!status.ok()) return status;
  StepRoutes(out);
  StepGossip(gossip::Tick{}, out);
  for (const ledger::LedgerInput& news : std::exchange(news_, {})) {
    if (status = StepLedger(news, out); !status.ok()) return status;
  }
  for (const auto step :
       {&ControlNode::StepRecovery, &ControlNode::StepMembership, &ControlNode::StepStoredMap,
        &ControlNode::StepFailover, &ControlNode::StepLibraries, &ControlNode::StepConfig}) {
    if (status = (this->*step)(out); !status.ok()) return status;
  }
  StepSecret(out);
  membership_.StepSearch(Facts(), out);
  StepLease(out);
  StepGuard();
  if (gossip_->view().isolated()) publisher_.MarkHeard();
  if (publisher_.IsDue(now_)) Publish(out);
  status = ledger_files_.SaveRecordIfDue(membership_.record());
  return status.ok() ? ledger_->status() : status;
}

absl::Status ControlNode::StepMembership(ControlOutput* out) {
  absl::Status status = Perform(membership_.StepJoin(Facts(), out), out);
  if (!status.ok()) return status;
  if (std::optional<ledger::VoterHealth> health = membership_.StepVoters(Facts())) {
    status = StepLedger(*std::move(health), out);
    if (!status.ok()) return status;
  }
  const ControlFacts facts = Facts();
  if (failover_.UpdateDataMissing(facts, out)) publisher_.MarkUrgent();
  return Perform(membership_.StepOwnEntry(facts, failover_.OfferToResume(facts), out), out);
}

absl::Status ControlNode::StepFailover(ControlOutput* out) {
  const std::vector<ledger::PrimaryChanged> promotions = failover_.Step(Facts(), out);
  for (const ledger::PrimaryChanged& promotion : promotions) {
    absl::Status proposed = Propose(promotion, ForFailover{promotion.shard}, out);
    if (!proposed.ok()) return proposed;
  }
  return absl::OkStatus();
}

absl::Status ControlNode::StepLibraries(ControlOutput* out) {
  absl::StatusOr<ReplicatedLibraries::Progress> progress = libraries_->Step(Facts(), out);
  if (!progress.ok()) return progress.status();
  if (progress->texts_changed) publisher_.MarkUrgent();
  if (!progress->ready.empty()) Publish(out);  // The engine gets the texts before their entry.
  for (auto& [ticket, change] : progress->ready) {
    const absl::Status proposed = Propose(std::move(change), ForCaller{ticket}, out);
    if (!proposed.ok()) return proposed;
  }
  return absl::OkStatus();
}

absl::Status ControlNode::StepConfig(ControlOutput* out) {
  const absl::StatusOr<ConfigReplicator::Progress> progress = config_.Step(ConfigOwn(), out);
  if (!progress.ok()) return progress.status();
  if (progress->changed) publisher_.MarkUrgent();
  secret_.OnRotated(progress->rotated_secret, out);
  for (const auto& [ticket, entry] : progress->ready) {
    if (absl::Status status = Propose(entry, ForCaller{ticket}, out); !status.ok()) return status;
  }
  return absl::OkStatus();
}

void ControlNode::StepSecret(ControlOutput* out) {
  const DurabilityGate::Scope stored(gate_, out);
  secret_.Step(SecretOwn(), out);
}

void ControlNode::StepLease(ControlOutput* out) {
  const LeaseInput input{.map = publisher_.map(),
                         .view = publisher_.view(),
                         .lease_deadline = ledger_->lease_deadline(),
                         .is_voter = ledger_->is_voter(),
                         .majority_round = ledger_->majority_round(),
                         .leader_heard = gossip_->view().LeaderHeard(),
                         .config = config_.state().stored->digest(),
                         .config_behind = config_.state().behind};
  if (lease_.Step(Facts(), input, out)) publisher_.MarkUrgent();
}

absl::Time ControlNode::NextDeadline() const {
  if (founding()) return now_ + options_.node_timeout;
  return std::min({secret_.NextDeadline(), ledger_->NextDeadline(), gossip_->NextDeadline(),
                   libraries_->NextDeadline(), failover_.NextDeadline(), lease_.NextDeadline(),
                   membership_.NextDeadline(), recovery_.NextDeadline(), stored_map_.NextDeadline(),
                   publisher_.NextDeadline(), config_.NextDeadline()});
}

absl::Status ControlNode::On(const RpcRequest& input, ControlOutput* out) {
  if (input.method == kAskHello || input.method == kAskMeet || input.method == kAskJoin) {
    return Perform(membership_.OnRpcRequest(Facts(), input, out), out);
  }
  std::optional<DurabilityGate::Scope> stored;
  if (ConfirmsStorage(input.method)) stored.emplace(gate_, out);
  if (BusSecret::Handles(input.method)) {
    secret_.OnRpcRequest(SecretOwn(), input, out);
    return absl::OkStatus();
  }
  if (input.method == kAskStanding || input.method == kAskRecover) {
    if (recovery_.OnRpcRequest(RecoveryOwn(), input, out)) guard_.OnSurveyed(now_);
    return absl::OkStatus();
  }
  if (ConfigReplicator::Handles(input.method)) return config_.OnRpcRequest(ConfigOwn(), input, out);
  if (ReplicatedLibraries::Handles(input.method))
    return libraries_->OnRpcRequest(Facts(), input, out);
  out->answers.push_back(
      {input.call, absl::UnimplementedError(StrCat("unknown question: ", input.method))});
  return absl::OkStatus();
}

absl::Status ControlNode::On(const Answered& input, ControlOutput* out) {
  if (libraries_->OnAnswered(now_, input)) return absl::OkStatus();
  if (std::optional<absl::Status> taken = config_.OnAnswered(ConfigOwn(), input)) return *taken;
  if (recovery_.OnAnswered(now_, input, out)) return absl::OkStatus();
  if (secret_.OnAnswered(SecretOwn(), input, out)) return absl::OkStatus();
  return Perform(membership_.OnAnswered(Facts(), input, out), out);
}

// A founder has given up its former log, so it has nothing to serve by if its disk fails.
absl::Status ControlNode::On(const Written& input, ControlOutput* out) {
  if (files_.queue.OnWritten(now_, input)) publisher_.MarkUrgent();
  if (founding() && !input.ledger_error.ok()) return input.ledger_error;
  // The ledger learns of it before its tick, which proposes the next of a new log's first entries.
  ledger::LedgerOutput done;
  return Perform(&done, out);
}

absl::Status ControlNode::On(const ProposeChange& input, ControlOutput* out) {
  lease_.OnProposed(Facts(), input);
  return Propose(input.change, ForCaller{input.ticket}, out);
}

absl::Status ControlNode::On(const ChangeLibraries& input, ControlOutput*) {
  libraries_->OnChange(now_, input);
  return absl::OkStatus();
}

absl::Status ControlNode::On(const ChangeConfig& input, ControlOutput* out) {
  return config_.OnChange(ConfigOwn(), input, out);
}

absl::Status ControlNode::On(const CloseBus& input, ControlOutput* out) {
  secret_.OnCloseBus(now_, input, out);
  return absl::OkStatus();
}

absl::Status ControlNode::On(const MeetNode& input, ControlOutput* out) {
  secret_.OnMeet(now_, input);
  membership_.Meet(now_, input.address, out);
  return absl::OkStatus();
}

absl::Status ControlNode::On(const ResetNode& input, ControlOutput* out) {
  return Perform(membership_.Reset(Facts(), input, out), out);
}

absl::Status ControlNode::On(const AnnounceSelf& input, ControlOutput*) {
  membership_.Announce(input.info);
  return absl::OkStatus();
}

absl::Status ControlNode::On(const SetHints& input, ControlOutput*) {
  membership_.ReplaceHints(input.hints);
  return absl::OkStatus();
}

absl::Status ControlNode::On(const Resolved& input, ControlOutput* out) {
  membership_.OnResolved(input, out);
  return absl::OkStatus();
}

absl::Status ControlNode::On(const LocalState& input, ControlOutput* out) {
  local_ = input;
  UpdateOwnBeat(out);
  return absl::OkStatus();
}

absl::Status ControlNode::On(const EngineSilent& input, ControlOutput* out) {
  engine_silent_ = input.silent;
  out->notes.push_back(input.silent ? "The engine has been at one thing for long: this node is "
                                      "silent until it goes on, so that another can take over"
                                    : "The engine goes on, and this node speaks again");
  return absl::OkStatus();
}

absl::Status ControlNode::On(const LeaseGivenUp& input, ControlOutput* out) {
  if (!input.given_up) {
    ledger_->ReclaimLease();
    return absl::OkStatus();
  }
  ledger::LedgerOutput done;
  ledger_->ReleaseLease(now_, &done);
  return Perform(&done, out);
}

absl::Status ControlNode::On(const DataAccepted&, ControlOutput*) {
  failover_.AcceptData();
  membership_.SkipOwnEntryDelay();
  return absl::OkStatus();
}

}  // namespace slotmesh::node
