#include "node/cluster/control/config_replicator.h"

#include <algorithm>

#include "absl/random/distributions.h"
#include "node/cluster/control/node_record.h"
#include "node/cluster/link/decision_status.h"
#include "node/cluster/link/library_digest.h"
#include "node/cluster/link/rotated_secret.h"
#include "slots/slot_map.h"
#include "slots/strings.h"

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
  absl::StatusOr<std::unique_ptr<ConfigFile>> file =
      ConfigFile::Open(location.folder, location.name);
  if (!file.ok()) return file.status();
  file_ = *std::move(file);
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
  fetches_.clear();
  for (Offer& offer : offers_) offer.give_up = absl::InfinitePast();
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
                                            .give_up = own.facts.now + kOfferTimeout});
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
  if (now < offer.give_up)
    offer.give_up = std::max(offer.give_up, own.facts.disk.last_progress + kOfferTimeout);
  if (now >= offer.give_up) {
    out->decided.push_back({offer.ticket, NotStored()});
    return true;
  }
  const std::vector<slots::NodeId>& voters = own.view.voters;
  std::erase_if(offer.voters,
                [&](const auto& one) { return !std::ranges::binary_search(voters, one.first); });
  size_t stored = 0;
  for (const slots::NodeId& id : voters) {
    const slots::NodeInfo* const node = own.facts.map.FindNode(id);
    if (id == own.facts.self) {
      if (offer.question.empty() || own.facts.disk.durable) ++stored;
    } else if (offer.question.empty() || (node != nullptr && offer.voters[id].has_stored)) {
      ++stored;
    } else if (node == nullptr) {
      offer.voters.erase(id);
    } else if (Voter& voter = offer.voters[id]; voter.ask == 0 && now >= voter.ask_at) {
      voter.ask = ++last_ask_;
      out->asks.push_back(
          {voter.ask, BusAddress(*node), std::string(kAskStageConfig), offer.question, id});
    }
  }
  if (2 * stored <= voters.size() || !own.facts.has_majority) return false;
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
  const absl::StatusOr<ConfigChange> change = DecodeConfigChange(request.changes[0]);
  if (!change.ok()) return change.status();
  const bool builds =
      change->parent.is_zero() ? file_->config()->empty() : file_->CanReach(change->parent);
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
    for (auto& [node, voter] : offer.voters) {
      if (voter.ask != input.ask) continue;
      voter = {.has_stored = input.answer.ok(),
               .ask_at = now + voter.pause,
               .pause = std::min(2 * voter.pause, kRetryMax)};
      return absl::OkStatus();
    }
  }
  if (std::erase(fetches_, input.ask) == 0) return std::nullopt;
  constexpr size_t kDoublingsMax = 10;
  fetch_at_ =
      now + std::min(kRetryMin * (1 << std::min(failed_fetches_++, kDoublingsMax)), kRetryMax);
  absl::StatusOr<ConfigMessage> answer =
      input.answer.ok() ? DecodeConfigMessage(*input.answer) : input.answer.status();
  if (!answer.ok() || answer->version.log != own.facts.log ||
      Includes(state_.as_of, answer->version)) {
    return absl::OkStatus();
  }
  failed_fetches_ = 0;
  fetch_at_ = now + kRetryMin;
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

// Most voters have each decided state, so the first tries go to them.
const slots::NodeInfo* ConfigReplicator::ChooseSource(const Own& own) {
  std::vector<const slots::NodeInfo*> others;
  std::vector<const slots::NodeInfo*> preferred;
  for (const slots::NodeInfo& node : own.view.map.nodes) {
    if (node.id == own.facts.self) continue;
    others.push_back(&node);
    const std::optional<gossip::MemberView> seen = own.facts.peers.Find(node.id);
    const bool alive = seen.has_value() && seen->state == gossip::State::kAlive;
    if (alive && (node.voter || failed_fetches_ % 2 == 1)) preferred.push_back(&node);
  }
  const std::vector<const slots::NodeInfo*>& from = preferred.empty() ? others : preferred;
  return from.empty() ? nullptr : from[absl::Uniform<size_t>(random_, 0, from.size())];
}

void ConfigReplicator::StepFetch(const Own& own, ControlOutput* out) {
  const absl::Time now = own.facts.now;
  if (now < fetch_at_) return;
  fetch_at_ = now + kFetchPatience;
  const slots::NodeInfo* const source = fetches_.size() < kFetchesMax ? ChooseSource(own) : nullptr;
  if (source == nullptr) return;
  const ConfigMessage request{
      .version = own.view.map.version, .base = file_->config()->digest(), .digest = state_.decided};
  fetches_.push_back(++last_ask_);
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
  const absl::Status followed = Follow(own, out);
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
    failed_fetches_ = 0;
    fetch_at_ = absl::InfinitePast();
    behind_since_ = absl::InfiniteFuture();
    return progress;
  }
  StepFetch(own, out);
  behind_since_ = std::min(behind_since_, own.facts.now);
  if (own.facts.now - behind_since_ >= kLostAfter) ReplaceLostState(own, &progress.ready, out);
  return progress;
}

absl::Time ConfigReplicator::NextDeadline() const {
  absl::Time next = state_.behind ? fetch_at_ : absl::InfiniteFuture();
  for (const Offer& offer : offers_) {
    next = std::min(next, offer.give_up);
    for (const auto& [node, voter] : offer.voters) {
      if (!voter.has_stored && voter.ask == 0) next = std::min(next, voter.ask_at);
    }
  }
  return next;
}

}  // namespace slotmesh::node
