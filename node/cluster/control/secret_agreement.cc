#include "node/cluster/control/secret_agreement.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "node/acl/password.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr size_t kSecretBytesMin = 32;

bool IsAlone(const SecretAgreement::Own& own) { return own.view->members.size() == 1; }

// Null if it is no member.
const slots::NodeInfo* FindNode(const SecretAgreement::Own& own, const slots::NodeId& id) {
  const std::vector<slots::NodeInfo>& nodes = own.view->map.nodes;
  const auto found = std::find_if(nodes.begin(), nodes.end(),
                                  [&](const slots::NodeInfo& node) { return node.id == id; });
  return found == nodes.end() ? nullptr : &*found;
}

// Of two nodes that are alone: whose secret both take.
bool IsBetter(const AgreedSecret& a, const AgreedSecret& b) {
  return a.required != b.required ? a.required : a.required && a.secret < b.secret;
}

// Of two secrets that are not required: true if a node that has `own` takes `offered` instead.
bool Replaces(const AgreedSecret& offered, const AgreedSecret& own) {
  return own.secret.empty() || (!own.pinned && (offered.pinned || offered.secret < own.secret));
}

// The other members, without the absent ones.
std::vector<const slots::NodeInfo*> PresentPeers(const SecretAgreement::Own& own) {
  const std::vector<slots::NodeId> absent = own.absent();
  std::vector<const slots::NodeInfo*> present;
  for (const slots::NodeInfo& node : own.view->map.nodes) {
    if (node.id != own.self && !std::ranges::binary_search(absent, node.id))
      present.push_back(&node);
  }
  return present;
}

bool IsUsable(const AgreedSecret& secret) {
  return secret.secret.size() >= kSecretBytesMin || (secret.secret.empty() && !secret.required);
}

bool IsSilence(const absl::Status& status) {
  return absl::IsUnavailable(status) || absl::IsDeadlineExceeded(status);
}

std::string TroubleOf(const absl::Status& status) {
  if (absl::IsUnimplemented(status)) return "runs an older version of slotmesh";
  if (IsSilence(status)) return "does not answer";
  return StrCat("says: ", ToStd(status.message()));
}

}  // namespace

absl::Status SecretAgreement::Take(AgreedSecret secret) {
  if (secret == secret_) return absl::OkStatus();
  absl::Status saved = file_.Save(secret);
  if (!saved.ok()) return saved;
  secret_ = std::move(secret);
  members_.clear();  // What they have confirmed was another one.
  next_ = absl::InfinitePast();
  return absl::OkStatus();
}

absl::Status SecretAgreement::TryLater(absl::Time now, const absl::Status& disk) {
  next_ = now + kRetryMax;
  return disk;
}

void SecretAgreement::Note(std::string line) {
  notes_.push_back(std::move(line));
  next_ = absl::InfinitePast();
}

void SecretAgreement::NoteChanges(const Own& own, absl::Time now) {
  const slots::MapVersion& version = own.view->map.version;
  if (version == seen_ && own.bare == seen_bare_) return;
  if (own.bare != seen_bare_ || own.view->members != seen_members_) quiet_since_ = now;
  seen_ = version;
  seen_bare_ = own.bare;
  seen_members_ = own.view->members;
}

absl::Status SecretAgreement::Step(const Own& own, absl::Time now, uint64_t* next_ask,
                                   Output* out) {
  if (now < next_) return absl::OkStatus();
  next_ = now + kTick;
  std::move(notes_.begin(), notes_.end(), std::back_inserter(out->notes));
  notes_.clear();
  Fetch(own, now, next_ask, out);
  EndHurries(own, now, out);
  if (own.view->members.empty()) return absl::OkStatus();  // Its log is just beginning.
  NoteChanges(own, now);
  if (own.bare && (secret_.required || secret_.pinned)) {
    const absl::Status opened = Take({secret_.secret, false});
    if (!opened.ok()) return TryLater(now, opened);
  }
  AskToMeet(own, now, next_ask, out);
  if (own.leads || !hurries_.empty()) {
    const absl::Status led = Lead(own, now, next_ask, out);
    if (!led.ok()) return TryLater(now, led);
  } else {
    led_ = false;
    members_.clear();
    NotifyLeader(own, now, next_ask, out);
  }
  Warn(own, now, out);
  return absl::OkStatus();
}

// --- The leader.

absl::Status SecretAgreement::Lead(const Own& own, absl::Time now, uint64_t* next_ask,
                                   Output* out) {
  if (!std::exchange(led_, true)) {
    had_it_.clear();
    for (const ledger::NodeBoot& member : own.view->members) had_it_.insert(member.node);
  }
  if (!secret_.required) {
    const bool wanted = own.wanted || now < wanted_until_;
    const bool due = !hurries_.empty() || (wanted && now - quiet_since_ >= kQuiet);
    if (own.bare || !due) return absl::OkStatus();
    if (secret_.secret.empty()) {
      absl::Status made = Take({make_secret_(), false});
      if (!made.ok()) return made;
    }
  }
  AskMembers(own, now, next_ask, out);
  const bool busy = own.joining || !own.view->moves.empty() || own.view->seal.has_value();
  if (secret_.required || busy || !AllConfirmed(own, now)) return absl::OkStatus();
  if (secret_.pinned) return MajorityConfirmed(own) ? Require(own, out) : absl::OkStatus();
  if (own.absent().empty()) return Require(own, out);
  // Only the ledger's leader has heard the version of every live member.
  return own.leads ? Take({.secret = secret_.secret, .pinned = true}) : absl::OkStatus();
}

absl::Status SecretAgreement::Require(const Own& own, Output* out) {
  // A node alone has nobody who would have to know it: nobody else may have heard the new one.
  absl::Status taken = Take({IsAlone(own) ? make_secret_() : secret_.secret, true});
  if (!taken.ok()) return taken;
  had_it_.clear();
  for (const ledger::NodeBoot& member : own.view->members) had_it_.insert(member.node);
  out->notes.push_back(
      "The members of this cluster have agreed on a secret. The cluster's bus refuses callers that "
      "do not prove it; tools get it from any member with the password of an administrator.");
  const std::vector<slots::NodeId> absent = own.absent();
  for (const slots::NodeInfo& node : own.view->map.nodes) {
    if (!std::ranges::binary_search(absent, node.id)) continue;
    out->warnings.push_back(
        StrCat("The member at ", BusAddress(node),
               " is down and may lack the cluster's secret. When it returns, it fetches the secret "
               "with its own password. If it cannot, send CLUSTER MEET with its address to a live "
               "member."));
  }
  return absl::OkStatus();
}

std::string SecretAgreement::Method() const {
  return std::string(secret_.pinned ? kAskPinSecret : kAskSecret);
}

SecretRequest SecretAgreement::RequestTo(const Own& own) const {
  SecretRequest request{.log = own.log, .require = secret_.required, .wanted = own.wanted};
  if (!secret_.secret.empty()) request.digest = HashOfPassword(secret_.secret);
  // Once it is worth something it is not sent to whoever may listen at a member's address.
  if (!secret_.required) request.secret = secret_.secret;
  return request;
}

void SecretAgreement::AskMembers(const Own& own, absl::Time now, uint64_t* next_ask, Output* out) {
  std::erase_if(members_, [&](const auto& item) { return own.view->BootOf(item.first) == 0; });
  size_t open = 0;
  for (const auto& [node, member] : members_) open += member.ask != 0 ? 1 : 0;
  for (const slots::NodeInfo* node : PresentPeers(own)) {
    if (open >= kAsksMax) return;
    Member& member = members_[node->id];
    const bool confirmed = member.confirmed != absl::InfinitePast();
    if (confirmed || member.ask != 0 || now < member.ask_at) continue;
    member.ask = ++*next_ask;
    ++open;
    out->asks.push_back(
        {member.ask, BusAddress(*node), Method(), Encode(RequestTo(own)), node->id});
  }
}

// A member that has pinned another secret never confirms this one. It fetches it later.
std::vector<const slots::NodeInfo*> SecretAgreement::Awaited(const Own& own) {
  std::vector<const slots::NodeInfo*> awaited = PresentPeers(own);
  std::erase_if(awaited, [this](const slots::NodeInfo* node) {
    const Member& member = members_[node->id];
    return secret_.required ? member.cannot_confirm : secret_.pinned && member.differs;
  });
  return awaited;
}

// At most one secret can be pinned by a majority of the voters.
bool SecretAgreement::MajorityConfirmed(const Own& own) {
  const std::vector<slots::NodeId>& voters = own.view->voters;
  const auto confirmed = std::count_if(voters.begin(), voters.end(), [&](const slots::NodeId& id) {
    return id == own.self || members_[id].confirmed != absl::InfinitePast();
  });
  return 2 * static_cast<size_t>(confirmed) > voters.size();
}

// Confirmations that have become old by the time the last one comes are asked for again.
bool SecretAgreement::AllConfirmed(const Own& own, absl::Time now) {
  bool all = true;
  bool fresh = true;
  for (const slots::NodeInfo* node : Awaited(own)) {
    const absl::Time confirmed = members_[node->id].confirmed;
    all = all && confirmed != absl::InfinitePast();
    fresh = fresh && now - confirmed < kFresh;
  }
  if (!all || fresh) return all;
  for (auto& [node, member] : members_) {
    if (now - member.confirmed >= kFresh / 2) member.confirmed = absl::InfinitePast();
  }
  return false;
}

absl::Status SecretAgreement::OnMember(const slots::NodeId& node, const Own& own, absl::Time now,
                                       const absl::StatusOr<std::string>& answer) {
  Member& member = members_[node];
  member.ask = 0;
  const absl::StatusOr<SecretAnswer> said =
      answer.ok() ? DecodeSecretAnswer(*answer) : answer.status();
  member.too_old = absl::IsUnimplemented(said.status());
  // FAILED_PRECONDITION means a configured secret. An older member also sends it while it still has
  // another log. Like a silent member, it then delays no hurry, and the leader keeps asking it.
  member.cannot_confirm =
      member.too_old || IsSilence(said.status()) || absl::IsFailedPrecondition(said.status());
  member.differs = said.ok() && !said->kept;
  if (said.ok() && said->kept && said->required && !secret_.required) {
    return Take({secret_.secret, true});  // An earlier leader had come that far.
  }
  const bool done = said.ok() && said->kept && (secret_.required ? said->required : !said->joining);
  if (done) {
    member.confirmed = now;
    member.pause = kRetry;
    member.trouble.clear();
    had_it_.insert(node);
    if (!hurries_.empty()) next_ = absl::InfinitePast();
    return absl::OkStatus();
  }
  member.ask_at = now + (hurries_.empty() ? member.pause : kTick);
  member.pause = std::min(2 * member.pause, kRetryMax);
  member.trouble = !said.ok()      ? TroubleOf(said.status())
                   : said->joining ? "is just joining another cluster"
                                   : "has another secret";
  // It became a member without the secret just before the bus began to ask for it.
  const slots::NodeInfo* info = FindNode(own, node);
  const bool late = secret_.required && !had_it_.contains(node);
  if (late && info != nullptr) Introduce(BusAddress(*info), {}, now);
  return absl::OkStatus();
}

void SecretAgreement::Hurry(uint64_t ticket, absl::Time now) {
  hurries_[ticket] = now + kHurryFor;
  wanted_until_ = now + kWantedFor;
  for (auto& [node, member] : members_) member.ask_at = absl::InfinitePast();
  next_ = absl::InfinitePast();
}

void SecretAgreement::EndHurries(const Own& own, absl::Time now, Output* out) {
  if (hurries_.empty()) return;
  bool closed = secret_.required && !own.view->members.empty();
  bool too_old = false;
  for (const slots::NodeInfo* node : Awaited(own)) {
    closed = closed && members_[node->id].confirmed != absl::InfinitePast();
    too_old = too_old || members_[node->id].too_old;
  }
  std::erase_if(hurries_, [&](const auto& hurry) {
    const auto& [ticket, deadline] = hurry;
    if (closed || own.bare) {
      out->hurried.emplace_back(ticket, absl::OkStatus());
    } else if (too_old) {
      out->hurried.emplace_back(ticket, absl::UnimplementedError(WhyOpen(own)));
    } else if (now >= deadline) {
      out->hurried.emplace_back(ticket, absl::DeadlineExceededError(WhyOpen(own)));
    } else {
      return false;
    }
    return true;
  });
}

// --- The others.

// Asks the members in turn whether they have begun to require a secret without this node.
void SecretAgreement::Fetch(const Own& own, absl::Time now, uint64_t* next_ask, Output* out) {
  const bool may_lack_it = !secret_.required && !IsAlone(own) && (own.wanted || own.cut_off);
  if (!may_lack_it || own.peers.empty() || fetch_ != 0 || now < fetch_at_) return;
  const KnownPeer& peer = own.peers[fetches_++ % own.peers.size()];
  if (peer.node == own.self) return;
  fetch_ = ++*next_ask;
  // `alone` keeps a stranger that has taken the peer's address from opening its bus for this node.
  const Introduction introduction{
      .log = own.log, .alone = true, .proofs = {own.proofs.begin(), own.proofs.end()}};
  out->asks.push_back(
      {fetch_, peer.address, std::string(kAskIntroduce), Encode(introduction), peer.node});
}

absl::Status SecretAgreement::OnFetched(absl::Time now, const absl::StatusOr<std::string>& answer) {
  fetch_ = 0;
  const bool refused = absl::IsUnauthenticated(answer.status());
  fetch_at_ = now + (answer.ok() || refused ? kNotifyEvery : kRetry);
  if (refused && !std::exchange(fetch_refusal_noted_, true)) {
    Note(
        "The other members require a secret that they agreed on without this node, and they accept "
        "none of its passwords. Send CLUSTER MEET with this node's address to one of them, or "
        "restart this node with masterauth set to the password of a user who may run CONFIG.");
  }
  if (!answer.ok() || secret_.required) return absl::OkStatus();
  const absl::StatusOr<Introduced> theirs = DecodeIntroduced(*answer);
  if (!theirs.ok() || !theirs->secret.required || !IsUsable(theirs->secret))
    return absl::OkStatus();
  return Take(theirs->secret);
}

void SecretAgreement::NotifyLeader(const Own& own, absl::Time now, uint64_t* next_ask,
                                   Output* out) {
  const bool wanted = own.wanted || now < wanted_until_;
  const bool has_news = mine_is_better_ || (wanted && !own.bare);
  if (secret_.required || !has_news || now < notify_at_) return;
  notify_at_ = now + kNotifyEvery;
  // Who does not vote may not know the leader: any voter passes it on.
  const std::vector<slots::NodeId>& voters = own.view->voters;
  if (own.leader.is_zero() && voters.empty()) return;
  const slots::NodeId& to = own.leader.is_zero() ? voters[tells_++ % voters.size()] : own.leader;
  const slots::NodeInfo* leader = FindNode(own, to);
  if (leader == nullptr || to == own.self) return;
  SecretRequest request = RequestTo(own);
  request.wanted = wanted;
  if (!mine_is_better_) request.secret.clear();
  told_ = ++*next_ask;
  out->asks.push_back({told_, BusAddress(*leader), Method(), Encode(request), leader->id});
}

absl::StatusOr<std::string> SecretAgreement::AnswerRequest(const Own& own, absl::Time now,
                                                           std::string_view payload, bool pinned,
                                                           absl::Status* disk) {
  ASSIGN_OR_RETURN(const SecretRequest request, DecodeSecretRequest(payload));
  if (!IsUsable({request.secret, false})) return absl::InvalidArgumentError("a secret too short");
  if (request.log != own.log) return absl::AbortedError("this node is of another cluster");
  if (request.wanted) wanted_until_ = now + kWantedFor;
  if (!secret_.required && !request.secret.empty()) {
    const AgreedSecret offered{.secret = request.secret, .pinned = pinned};
    if (Replaces(offered, secret_)) {
      *disk = Take(offered);
      if (!disk->ok()) return *disk;
      mine_is_better_ = false;
    } else {
      mine_is_better_ = request.secret != secret_.secret;
    }
  }
  const bool same_text = request.secret == secret_.secret;
  const bool same = request.secret.empty() ? !secret_.secret.empty() &&
                                                 request.digest == HashOfPassword(secret_.secret)
                                           : same_text;
  if (request.require && same) {
    *disk = Take({secret_.secret, true});
    if (!disk->ok()) return *disk;
  }
  return Encode(
      SecretAnswer{.kept = same, .required = same && secret_.required, .joining = own.joining});
}

bool SecretAgreement::OnAnswer(const Own& own, absl::Time now, uint64_t ask,
                               const absl::StatusOr<std::string>& answer, absl::Status* disk) {
  if (ask == 0) return false;
  if (ask == fetch_) {
    *disk = OnFetched(now, answer);
    return true;
  }
  if (ask == told_) {
    told_ = 0;
    const absl::StatusOr<SecretAnswer> said =
        answer.ok() ? DecodeSecretAnswer(*answer) : answer.status();
    if (!said.ok()) return true;
    if (said->kept) mine_is_better_ = false;
    if (said->kept && said->required) *disk = Take({secret_.secret, true});
    return true;
  }
  for (const auto& [node, member] : members_) {
    if (member.ask != ask) continue;
    *disk = OnMember(slots::NodeId(node), own, now, answer);
    return true;
  }
  const auto meeting = std::find_if(meetings_.begin(), meetings_.end(),
                                    [&](const Meeting& each) { return each.ask == ask; });
  if (meeting == meetings_.end()) return false;
  meeting->ask = 0;
  meeting->ask_at = now + kRetry;
  *disk = OnIntroduced(*meeting, own, now, answer);
  return true;
}

// --- Introductions. A meeting whose time is up is over.

void SecretAgreement::Introduce(const std::string& address, std::vector<std::string> proofs,
                                absl::Time now) {
  next_ = absl::InfinitePast();
  for (Meeting& meeting : meetings_) {
    if (meeting.address != address) continue;
    meeting.give_up = now + kIntroduceFor;
    if (!proofs.empty()) meeting.proofs = std::move(proofs);
    return;
  }
  if (meetings_.size() >= kIntroductionsMax) return;
  meetings_.push_back(
      {.address = address, .proofs = std::move(proofs), .give_up = now + kIntroduceFor});
}

void SecretAgreement::AskToMeet(const Own& own, absl::Time now, uint64_t* next_ask, Output* out) {
  std::erase_if(meetings_, [&](const Meeting& meeting) { return now >= meeting.give_up; });
  for (Meeting& meeting : meetings_) {
    if (meeting.ask != 0 || now < meeting.ask_at) continue;
    meeting.ask = ++*next_ask;
    const Introduction introduction{.log = own.log,
                                    .secret = secret_.required ? secret_ : AgreedSecret(),
                                    .alone = IsAlone(own),
                                    .proofs = meeting.proofs};
    out->asks.push_back(
        {meeting.ask, meeting.address, std::string(kAskIntroduce), Encode(introduction)});
  }
}

absl::StatusOr<std::string> SecretAgreement::AnswerIntroduction(const Own& own,
                                                                std::string_view payload,
                                                                bool proven, absl::Status* disk) {
  ASSIGN_OR_RETURN(const Introduction asker, DecodeIntroduction(payload));
  if (!IsUsable(asker.secret)) return absl::InvalidArgumentError("a secret too short");
  const bool member = asker.log == own.log;
  const bool missed_it = member && asker.secret.required && !secret_.required;
  // A restarted member that has missed the secret gets no view until it has the secret.
  if (own.view->members.empty() && !missed_it) {
    return absl::UnavailableError("this node knows nothing of its cluster yet");
  }
  if (secret_.required && !proven) {
    return absl::UnauthenticatedError("this node's bus asks for the cluster secret");
  }
  const bool yields =
      member ? missed_it : IsAlone(own) && (!asker.alone || IsBetter(asker.secret, secret_));
  if (yields) {
    *disk = Take(asker.secret.required ? asker.secret : AgreedSecret{secret_.secret, false});
    if (!disk->ok()) return *disk;
  }
  return Encode(
      Introduced{.secret = secret_.required ? secret_ : AgreedSecret(), .alone = IsAlone(own)});
}

absl::Status SecretAgreement::OnIntroduced(Meeting& meeting, const Own& own, absl::Time now,
                                           const absl::StatusOr<std::string>& answer) {
  if (!answer.ok()) return OnRefused(meeting, own, now, answer.status());
  const absl::StatusOr<Introduced> theirs = DecodeIntroduced(*answer);
  if (!theirs.ok() || !IsUsable(theirs->secret)) return absl::OkStatus();
  return Compare(meeting, own, *theirs);
}

absl::Status SecretAgreement::OnRefused(Meeting& meeting, const Own& own, absl::Time now,
                                        const absl::Status& status) {
  if (absl::IsUnimplemented(status)) {  // An older version, whose bus asks for nothing.
    meeting.give_up = now;
    if (!secret_.required) return absl::OkStatus();
    if (IsAlone(own)) return Take({secret_.secret, false});
    Note(StrCat("The node at ", meeting.address,
                " runs an older version of slotmesh and cannot be told this cluster's "
                "secret. Upgrade it first, or start it with that cluster-secret."));
    return absl::OkStatus();
  }
  if (!absl::IsUnauthenticated(status) || std::exchange(meeting.noted, true)) {
    return absl::OkStatus();
  }
  Note(StrCat(
      "The node at ", meeting.address,
      " asks for its cluster's secret, and no password of this node's administrators is known "
      "there. Run CLUSTER MEET on a member of that cluster instead, or set masterauth here to the "
      "password of a user who may run CONFIG there."));
  return absl::OkStatus();
}

absl::Status SecretAgreement::Compare(Meeting& meeting, const Own& own, const Introduced& theirs) {
  const AgreedSecret& secret = theirs.secret;
  const bool both_alone = IsAlone(own) && theirs.alone;
  // Meanwhile this node has taken over a better one: the other one will, too.
  if (both_alone && IsBetter(secret_, secret)) return absl::OkStatus();
  meeting.give_up = absl::InfinitePast();
  if (secret.required == secret_.required && secret.secret == secret_.secret) {
    return absl::OkStatus();
  }
  if (!secret.required && !secret_.required) return absl::OkStatus();
  if (IsAlone(own)) return Take(secret.required ? secret : AgreedSecret{secret_.secret, false});
  if (secret.secret == secret_.secret) return absl::OkStatus();  // Members will tell this one.
  Note(StrCat("Cannot join the cluster at ", meeting.address,
              ": both clusters have several members and not the same secret. Start all "
              "nodes of both with the same cluster-secret."));
  return absl::OkStatus();
}

// --- For the operator.

std::string SecretAgreement::WhyOpen(const Own& own) const {
  for (const slots::NodeInfo& node : own.view->map.nodes) {
    const auto member = members_.find(node.id);
    if (member == members_.end() || member->second.trouble.empty()) continue;
    return StrCat("The member at ", BusAddress(node), " ", member->second.trouble, ".");
  }
  return "The members wait until nodes no longer come, go or restart and no slots move.";
}

void SecretAgreement::Warn(const Own& own, absl::Time now, Output* out) {
  const bool open = own.wanted && !own.bare && !secret_.required;
  open_since_ = open ? std::min(open_since_, now) : absl::InfiniteFuture();
  if (!open || now - open_since_ < kWarnAfter || now < warn_at_) return;
  warn_at_ = now + kWarnEvery;
  const std::string reason =
      own.leads ? WhyOpen(own) : "The log of the ledger's leader says what they wait for.";
  out->warnings.push_back(
      StrCat("Whoever reaches the cluster's bus administers the cluster without a password, until "
             "its members have agreed on a secret. ",
             reason));
}

}  // namespace slotmesh::node
