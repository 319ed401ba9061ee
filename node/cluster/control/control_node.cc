#include "node/cluster/control/control_node.h"

#include <algorithm>
#include <utility>

#include "slots/strings.h"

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
      memory_(options, self(), now),
      guard_(options.node_timeout, now),
      incumbents_(options.node_timeout),
      detours_(options.node_timeout, random),
      faults_(options.node_timeout) {}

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
  return node;
}

absl::Status ControlNode::Begin(bool ledger_was_empty, ControlOutput* out) {
  absl::StatusOr<std::unique_ptr<LibraryStore>> libraries =
      LibraryStore::Open(files_.libraries, &out->notes);
  if (!libraries.ok()) return libraries.status();
  libraries_ = *std::move(libraries);
  courier_ = std::make_unique<LibraryCourier>(*libraries_, random_);
  absl::Status status = OpenSecret(out);
  if (!status.ok()) return status;
  OpenGossip();
  status = OpenLog(out);
  if (!status.ok()) return status;
  OpenMemory(ledger_was_empty, out);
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
          .stranded = memory_.IsStranded(now_),
          .keeps_generation = guard_.KeepsGeneration(now_)};
}

absl::Status ControlNode::Step(absl::Time now, const ControlInput& input, ControlOutput* out) {
  now_ = std::max(now_, now);
  const size_t sends = out->sends.size();
  const size_t answers = out->answers.size();
  const bool from_others =
      std::holds_alternative<FrameCame>(input) || std::holds_alternative<AskedBy>(input);
  const absl::Status status =
      StepAll(from_others && IsSilent() ? ControlInput(TimePassed{}) : input, out);
  if (IsSilent()) {
    out->sends.erase(out->sends.begin() + static_cast<ptrdiff_t>(sends), out->sends.end());
    out->answers.erase(out->answers.begin() + static_cast<ptrdiff_t>(answers), out->answers.end());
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
  if (newer_map_.has_value()) {
    status = StepLedger(*std::exchange(newer_map_, std::nullopt), out);
    if (!status.ok()) return status;
  }
  status = StepRecovery(out);
  if (!status.ok()) return status;
  status = StepMembership(out);
  if (!status.ok()) return status;
  status = StepMemory(out);
  if (!status.ok()) return status;
  status = StepFailover(out);
  if (!status.ok()) return status;
  status = MindLibraries(out);
  if (!status.ok()) return status;
  StepSecret(out);
  membership_.StepSearch(Facts(), out);
  StepLease(out);
  StepGuard();
  if (gossip_->view().isolated()) picture_dirty_ = true;
  Publish(/*now=*/false, out);
  return ledger_->status();
}

absl::Status ControlNode::StepMembership(ControlOutput* out) {
  absl::Status status = Perform(membership_.StepJoin(Facts(), out), out);
  if (!status.ok()) return status;
  if (std::optional<ledger::VoterHealth> health = membership_.StepVoters(Facts())) {
    status = StepLedger(*std::move(health), out);
    if (!status.ok()) return status;
  }
  const ControlFacts facts = Facts();
  if (failover_.UpdateDataMissing(facts, out)) MarkPictureUrgent();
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

void ControlNode::StepLease(ControlOutput* out) {
  const LeaseInput input{.map = known_map_,
                         .view = known_view_,
                         .lease_deadline = ledger_->lease_deadline(),
                         .is_voter = ledger_->is_voter(),
                         .majority_round = ledger_->majority_round()};
  if (lease_.Step(Facts(), input, out)) MarkPictureUrgent();
}

absl::Time ControlNode::NextDeadline() const {
  absl::Time next = secrets_ == nullptr ? absl::InfiniteFuture() : secrets_->NextDeadline();
  next = std::min({next, ledger_->NextDeadline(), gossip_->NextDeadline(), courier_->NextDeadline(),
                   failover_.NextDeadline(), lease_.NextDeadline(), membership_.NextDeadline()});
  next = std::min({next, recovery_.NextDeadline(), memory_.NextDeadline()});
  if (picture_dirty_) next = std::min(next, picture_at_ + kPictureInterval);
  return next;
}

absl::Status ControlNode::On(const AskedBy& input, ControlOutput* out) {
  if (input.method == kAskHello || input.method == kAskMeet || input.method == kAskJoin) {
    return Perform(membership_.OnAsked(Facts(), input, out), out);
  }
  if (input.method == kAskSecret || input.method == kAskPinSecret ||
      input.method == kAskIntroduce) {
    return AnswerAboutSecret(input, out);
  }
  if (input.method == kAskStanding || input.method == kAskRecover) {
    if (recovery_.OnAsked(RecoveryOwn(), input, out)) guard_.OnSurveyed(now_);
    return absl::OkStatus();
  }
  if (input.method == kAskKeepLibraries || input.method == kAskLibrary) {
    return AnswerCourier(input, out);
  }
  out->answers.push_back(
      {input.call, absl::UnimplementedError(StrCat("unknown question: ", input.method))});
  return absl::OkStatus();
}

absl::Status ControlNode::On(const Answered& input, ControlOutput* out) {
  if (courier_->OnAnswer(now_, input.ask, input.answer)) return absl::OkStatus();
  if (recovery_.OnAnswered(now_, input, out)) return absl::OkStatus();
  absl::Status disk;
  if (secrets_ != nullptr &&
      secrets_->OnAnswer(SecretOwn(), now_, input.ask, input.answer, &disk)) {
    NoteSecretDisk(disk, out);
    return absl::OkStatus();
  }
  return Perform(membership_.OnAnswered(Facts(), input, out), out);
}

absl::Status ControlNode::On(const ProposeChange& input, ControlOutput* out) {
  lease_.OnProposed(Facts(), input);
  return Propose(input.change, ForCaller{input.ticket}, out);
}

absl::Status ControlNode::On(const MeetNode& input, ControlOutput* out) {
  if (secrets_ != nullptr) secrets_->Introduce(input.address, input.proofs, now_);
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
