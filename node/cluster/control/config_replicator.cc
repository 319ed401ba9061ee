#include "node/cluster/control/config_replicator.h"

#include <algorithm>

#include "node/cluster/control/node_record.h"
#include "node/cluster/link/decision_status.h"
#include "node/cluster/link/library_digest.h"
#include "node/cluster/link/rotated_secret.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/slot_map.h"

namespace slotmesh::node {
namespace {

absl::Status Overtaken() {
  return absl::AbortedError("another change of the shared configuration came first");
}

absl::Status NotStored() {
  return NoMajorityError(
      "Nothing was changed: no majority of the voters stored the change in time. They are "
      "unreachable, or their disks are slow or failing");
}

}  // namespace

absl::Status ConfigReplicator::Open(const Location& location,
                                    std::function<std::string()> make_secret) {
  ASSIGN_OR_RETURN(std::unique_ptr<ConfigFile> file,
                   ConfigFile::Open(location.folder, location.name));
  file_ = std::move(file);
  make_secret_ = std::move(make_secret);
  state_.stored = file_->config();
  state_.as_of = file_->version();
  return absl::OkStatus();
}

absl::Status ConfigReplicator::Reach(const ledger::ConfigDigest& digest,
                                     const slots::MapVersion& version) {
  const bool same = digest == file_->config()->digest();
  state_.as_of = version;
  if (same && (digest.is_zero() || file_->version().log == version.log)) return absl::OkStatus();
  return file_->Reach(digest, version);
}

absl::Status ConfigReplicator::Follow(const Own& own, ControlOutput* out) {
  const ledger::View& view = own.view;
  const slots::MapVersion& version = view.map.version;
  const slots::BootId member = view.BootOf(own.facts.self);
  const bool foreign = !file_->config()->empty() && file_->version().log != own.facts.log;
  state_.decided = view.config.digest;
  if (member != 0 && !Includes(state_.as_of, version)) {
    if (foreign && state_.decided.is_zero() && view.members.size() == 1) {
      state_.as_of = version;
    } else if (file_->CanReach(state_.decided)) {
      if (foreign && state_.decided.is_zero()) {
        out->warnings.emplace_back(
            "This node gives up the users and settings of its former cluster. Its new cluster "
            "shares none, so those of its own files apply");
      }
      absl::Status reached = Reach(state_.decided, version);
      if (!reached.ok()) return reached;
    }
  }
  state_.stored = file_->config();
  state_.behind = member != 0 && !Includes(state_.as_of, version);
  state_.inherited = !state_.stored->empty() && file_->version().log != own.facts.log;
  state_.missing = state_.behind && state_.as_of.log != version.log;
  caught_up_ = caught_up_ || (member == own.boot && !state_.behind);
  state_.awaited = state_.behind && !caught_up_;
  return absl::OkStatus();
}

void ConfigReplicator::OnLogSwitched() {
  caught_up_ = false;
  fetch_ = {};
  for (Offer& offer : offers_) offer.voters.Fail();
}

absl::Status ConfigReplicator::OnChange(const Own& own, const ChangeConfig& input,
                                        ControlOutput* out) {
  const ConfigProposal& proposal = input.proposal;
  const SharedConfig& stored = *file_->config();
  const bool current = !state_.behind && proposal.change.parent == stored.digest();
  if (proposal.expected != state_.decided || !(current || proposal.clears)) {
    out->decided.push_back({input.ticket, Overtaken()});
    return absl::OkStatus();
  }
  if (offers_.size() >= kOffersMax) {
    out->decided.push_back(
        {input.ticket,
         absl::ResourceExhaustedError("too many changes of the shared configuration are waiting")});
    return absl::OkStatus();
  }
  Offer& offer = offers_.emplace_back(Offer{.ticket = input.ticket,
                                            .entry = {proposal.expected, proposal.expected},
                                            .voters = {own.facts.now, /*parts=*/0}});
  if (proposal.change.empty() && !proposal.clears) return absl::OkStatus();
  ConfigChange change = proposal.change;
  change.salt = make_secret_ == nullptr ? ledger::ConfigDigest::Random(random_)
                                        : LibraryDigestOf(make_secret_());
  std::string bytes = Encode(change);
  offer.entry.next = proposal.clears ? ledger::ConfigDigest()
                                     : stored.With(change, LibraryDigestOf(bytes)).digest();
  if (offer.entry.next.is_zero()) {
    // The ledger has no digest of an inherited state, so no entry would remove it.
    return state_.inherited && !state_.behind ? Reach({}, state_.as_of) : absl::OkStatus();
  }
  offer.voters = {own.facts.now, /*parts=*/1};
  offer.question = Encode(ConfigMessage{.version = own.view.map.version,
                                        .base = change.parent,
                                        .digest = offer.entry.next,
                                        .changes = {bytes}});
  absl::Status status = file_->Stage(std::move(bytes));
  return status.ok() ? file_->Sync() : status;
}

bool ConfigReplicator::StepOffer(const Own& own, Offer& offer, Ready* ready, ControlOutput* out) {
  const absl::Time now = own.facts.now;
  if (offer.entry.expected != state_.decided) {
    out->decided.push_back({offer.ticket, Overtaken()});
    return true;
  }
  offer.voters.OnProgress(now, own.facts.disk.last_progress);
  if (offer.voters.HasFailed(now)) {
    out->decided.push_back({offer.ticket, NotStored()});
    return true;
  }
  offer.voters.AskVoters(now, own.view, own.facts.self, [&](const slots::NodeInfo& voter, size_t) {
    out->asks.push_back(
        {++last_ask_, BusAddress(voter), std::string(kAskStageConfig), offer.question, voter.id});
    return MajorityOffer::Question{.ask = last_ask_};
  });
  if (!own.facts.has_majority ||
      !offer.voters.HasMajority(own.view, own.facts.self, own.facts.disk.durable))
    return false;
  ready->emplace_back(offer.ticket, offer.entry);
  return true;
}

absl::Status ConfigReplicator::OnRpcRequest(const Own& own, const RpcRequest& input,
                                            ControlOutput* out) {
  const slots::MapVersion& known = own.view.map.version;
  const absl::StatusOr<ConfigMessage> request = DecodeConfigMessage(input.payload);
  absl::Status disk;
  absl::StatusOr<std::string> answer;
  if (!request.ok()) {
    answer = request.status();
  } else if (request->version.log != own.facts.log || request->version.log != known.log ||
             request->version.generation != known.generation) {
    answer = absl::FailedPreconditionError("this node follows another log or generation");
  } else {
    answer =
        input.method == kAskConfig ? AnswerFetch(*request, &disk) : AnswerStage(*request, &disk);
  }
  out->answers.push_back({input.call, std::move(answer)});
  return disk;
}

absl::StatusOr<std::string> ConfigReplicator::AnswerStage(const ConfigMessage& request,
                                                          absl::Status* disk) {
  if (request.changes.size() != 1) return absl::InvalidArgumentError("one change is expected");
  ASSIGN_OR_RETURN(const ConfigChange change, DecodeConfigChange(request.changes[0]));
  const bool builds =
      change.parent.is_zero() ? file_->config()->empty() : file_->CanReach(change.parent);
  if (!builds) return absl::FailedPreconditionError("this node has another state");
  *disk = file_->Stage(request.changes[0]);
  if (disk->ok()) *disk = file_->Sync();
  if (!disk->ok()) return *disk;
  return std::string();
}

absl::StatusOr<std::string> ConfigReplicator::AnswerFetch(const ConfigMessage& request,
                                                          absl::Status* disk) {
  if (!Includes(state_.as_of, request.version)) {
    // The asker may have learnt of the decision before this node, which has the change staged.
    if (!file_->CanReach(request.digest)) return absl::NotFoundError("this node is behind too");
    *disk = Reach(request.digest, request.version);
    if (!disk->ok()) return *disk;
  }
  const SharedConfig& stored = *file_->config();
  ConfigMessage answer{.version = state_.as_of, .base = request.base, .digest = stored.digest()};
  std::optional<std::vector<std::string>> changes = file_->ChangesSince(request.base);
  answer.whole = !changes.has_value();
  answer.changes =
      changes.has_value() ? *std::move(changes) : std::vector{Encode(stored.AsChange())};
  return Encode(answer);
}

std::optional<absl::Status> ConfigReplicator::OnAnswered(const Own& own, const Answered& input) {
  const absl::Time now = own.facts.now;
  for (Offer& offer : offers_) {
    if (offer.voters.OnAnswer(now, input.ask, input.answer.ok())) return absl::OkStatus();
  }
  if (!fetch_.OnAnswer(now, input.ask)) return std::nullopt;
  absl::StatusOr<ConfigMessage> answer =
      input.answer.ok() ? DecodeConfigMessage(*input.answer) : input.answer.status();
  if (!answer.ok() || answer->version.log != own.facts.log ||
      Includes(state_.as_of, answer->version)) {
    return absl::OkStatus();
  }
  fetch_.Restart(now + PeerFetch::kRetryMin);
  return TakeFetched(*std::move(answer));
}

absl::Status ConfigReplicator::TakeFetched(ConfigMessage answer) {
  if (answer.base != file_->config()->digest() && !answer.whole) return absl::OkStatus();
  SharedConfig next = answer.whole ? SharedConfig() : *file_->config();
  const bool stages = !answer.whole && answer.changes.size() <= ConfigFile::kStagedMax / 2;
  for (std::string& bytes : answer.changes) {
    const absl::StatusOr<ConfigChange> change = DecodeConfigChange(bytes);
    if (!change.ok()) return absl::OkStatus();
    if (!stages) {
      next = next.With(*change, answer.whole ? answer.digest : LibraryDigestOf(bytes));
    } else if (absl::Status staged = file_->Stage(std::move(bytes)); !staged.ok()) {
      return staged;
    }
  }
  if (stages) {
    return file_->CanReach(answer.digest) ? Reach(answer.digest, answer.version) : absl::OkStatus();
  }
  if (next.digest() != answer.digest) return absl::OkStatus();
  state_.as_of = answer.version;
  return file_->Replace(std::move(next), answer.version);
}

void ConfigReplicator::StepFetch(const Own& own, ControlOutput* out) {
  const auto is_alive = [&](const slots::NodeId& node) { return own.facts.peers.IsAlive(node); };
  const slots::NodeInfo* const source =
      fetch_.NextSource(own.facts.now, own.view, own.facts.self, is_alive, random_);
  if (source == nullptr) return;
  const ConfigMessage request{
      .version = own.view.map.version, .base = file_->config()->digest(), .digest = state_.decided};
  fetch_.OnAsked(++last_ask_);
  out->asks.push_back(
      {last_ask_, BusAddress(*source), std::string(kAskConfig), Encode(request), source->id});
}

void ConfigReplicator::ReplaceLostState(const Own& own, Ready* ready, ControlOutput* out) {
  behind_since_ = own.facts.now;
  const bool predates_recovery = own.view.config.generation < own.view.map.version.generation;
  if (!predates_recovery || !own.facts.leadership.settled || state_.missing) {
    out->warnings.emplace_back(
        "No member has sent the cluster's latest users and settings yet. If none has them any "
        "more, 'slotmesh config clear' returns all nodes to those of their own files");
    return;
  }
  out->warnings.emplace_back(
      "The latest changes of the cluster's users and settings were lost with the majority. The "
      "cluster continues with those that this node has");
  ready->emplace_back(0, ledger::ConfigChanged{state_.decided, file_->config()->digest()});
}

absl::StatusOr<ConfigReplicator::Progress> ConfigReplicator::Step(const Own& own,
                                                                  ControlOutput* out) {
  absl::Status followed = Follow(own, out);
  if (!followed.ok()) return followed;
  Progress progress;
  if (state_ != reported_) {
    // Each map changes `as_of`, which matters only while something is shared.
    progress.changed =
        !state_.stored->empty() || !reported_.stored->empty() || state_.behind != reported_.behind;
    if (state_.stored != reported_.stored) {
      progress.rotated_secret = RotatedSecret::For(state_, /*configured=*/"").current;
    }
    reported_ = state_;
  }
  for (auto offer = offers_.begin(); offer != offers_.end();) {
    offer = StepOffer(own, *offer, &progress.ready, out) ? offers_.erase(offer) : offer + 1;
  }
  if (!state_.behind) {
    fetch_.Restart(absl::InfinitePast());
    behind_since_ = absl::InfiniteFuture();
    return progress;
  }
  StepFetch(own, out);
  behind_since_ = std::min(behind_since_, own.facts.now);
  if (own.facts.now - behind_since_ >= kLostAfter) ReplaceLostState(own, &progress.ready, out);
  return progress;
}

absl::Time ConfigReplicator::NextDeadline() const {
  absl::Time next = state_.behind ? fetch_.NextDeadline() : absl::InfiniteFuture();
  for (const Offer& offer : offers_) next = std::min(next, offer.voters.NextDeadline());
  return next;
}

}  // namespace slotmesh::node
