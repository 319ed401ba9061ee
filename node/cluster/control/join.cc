#include "node/cluster/control/join.h"

#include <algorithm>

#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// True if a map of this sequence would list `self`, unless the cluster has removed it. A node that
// was removed while its old log joined has no view of the new log, and may never receive one.
bool IsLaterThanMembership(const Join::Own& own, const slots::NodeId& self, uint64_t sequence) {
  if (own.view->members.empty()) return own.member_since != 0 && sequence >= own.member_since;
  return own.view->BootOf(self) != 0 && sequence > own.view->map.version.sequence;
}

}  // namespace
bool IsBare(const Join::Own& own) {
  if (own.view->members.size() != 1 || own.has_keys || own.view->seal.has_value()) return false;
  if (own.view->SharesConfig()) return false;
  return std::all_of(own.view->map.shards.begin(), own.view->map.shards.end(),
                     [](const slots::ShardInfo& shard) { return shard.slots.empty(); });
}

Join::Target* Join::FindTarget(const std::string& address) {
  const auto found =
      std::find_if(targets_.begin(), targets_.end(),
                   [&address](const Target& target) { return target.address == address; });
  return found == targets_.end() ? nullptr : &*found;
}

absl::Status Join::Meet(const std::string& address, bool only_follow, absl::Time now) {
  const absl::Time give_up = now + (only_follow ? kFollowWithin : kGiveUpAfter);
  if (Target* target = FindTarget(address)) {
    target->give_up = std::max(target->give_up, give_up);
    target->only_follow = target->only_follow && only_follow;
    if (!only_follow) target->stranger = {};
    return absl::OkStatus();
  }
  if (targets_.size() >= kTargetsMax) {
    return absl::ResourceExhaustedError("Too many MEETs are under way: try again later");
  }
  targets_.push_back({address, only_follow, give_up});
  return absl::OkStatus();
}

void Join::LogChanged(slots::NodeId self) {
  self_ = self;
  stage_ = Stage::kIdle;
  sealed_at_ = 0;
  ask_at_ = absl::InfiniteFuture();
  for (Target& target : targets_) target.next_try = absl::InfinitePast();
}

absl::Time Join::NextDeadline() const {
  if (deciding()) return decide_by_;
  if (stage_ != Stage::kIdle) return absl::InfiniteFuture();
  absl::Time next = ask_at_;
  for (const Target& target : targets_) next = std::min(next, target.next_try);
  return next;
}

// Whoever sealed the log asks at once; the others when that one had its time.
void Join::NoticeSeal(const Own& own, absl::Time now) {
  const uint64_t at = own.view->seal.has_value() ? own.view->seal->at : 0;
  if (at == sealed_at_) return;
  sealed_at_ = at;
  next_address_ = 0;
  ask_at_ =
      at == 0 || own.view->seal->addresses.empty() ? absl::InfiniteFuture() : now + kTakeOverAfter;
}

void Join::Step(const Own& own, absl::Time now, std::vector<JoinAction>* out) {
  NoticeSeal(own, now);
  if (deciding() && now >= decide_by_) {
    stage_ = Stage::kIdle;
    TryLater(now);
  }
  if (stage_ != Stage::kIdle) return;
  if (now >= ask_at_) {
    const std::vector<std::string>& addresses = own.view->seal->addresses;
    return AskToBeTaken(own, addresses[next_address_++ % addresses.size()], out);
  }
  // A MEET ends when its node is a member. It would otherwise bring that node back after a removal.
  const auto has_joined = [&](const Target& target) {
    return own.view->BootOf(target.stranger) != 0;
  };
  if (std::erase_if(targets_, has_joined) > 0) ExtendDeadlines(now);
  std::erase_if(targets_, [&](const Target& target) {
    const bool over = now >= target.give_up;
    if (over && !target.only_follow) {
      out->push_back(NoteAction{StrCat("Gave up joining with ", target.address)});
    }
    return over;
  });
  // The target that has waited longest goes first. Otherwise two addresses that never answer would
  // take turns and block all others.
  const auto target =
      std::min_element(targets_.begin(), targets_.end(),
                       [](const Target& a, const Target& b) { return a.next_try < b.next_try; });
  if (target == targets_.end() || now < target->next_try) return;
  current_ = target->address;
  only_follow_ = target->only_follow;
  stage_ = Stage::kHello;
  SayHello(own, current_, out);
}

void Join::SayHello(const Own& own, const std::string& address, std::vector<JoinAction>* out) {
  HelloRequest request{self_, own.log, {}};
  if (own.view->seal.has_value()) request.sealed_into = own.view->seal->into;
  out->push_back(AskAction{address, std::string(kAskHello), Encode(request)});
}

void Join::OnAnswer(const Own& own, absl::Time now, const absl::StatusOr<std::string>& answer,
                    std::vector<JoinAction>* out) {
  const Stage stage = std::exchange(stage_, Stage::kIdle);
  NoticeSeal(own, now);
  if (stage == Stage::kAsking) {
    ask_at_ = sealed_at_ == 0 ? absl::InfiniteFuture() : now + kRetry;
    const absl::StatusOr<JoinAnswer> joined =
        answer.ok() ? DecodeJoinAnswer(*answer) : answer.status();
    TryLater(now);
    if (joined.ok()) OnJoinAnswer(now, *joined, out);
    return;
  }
  if (stage == Stage::kHello) NoteReach(answer.status(), out);
  const bool hello_due = stage == Stage::kHello || stage == Stage::kCheckingKeys;
  const absl::StatusOr<Hello> hello =
      answer.ok() && hello_due ? DecodeHello(*answer) : absl::UnknownError("");
  if (!hello.ok()) return TryLater(now);
  if (stage == Stage::kHello) return OnHello(own, now, *hello, out);
  OnMember(own, now, *hello, out);
}

void Join::OnHello(const Own& own, absl::Time now, const Hello& hello,
                   std::vector<JoinAction>* out) {
  if (hello.node == self_) return DropTarget();
  if (hello.log == own.log) {
    if (!hello.member && IsLaterThanMembership(own, self_, hello.sequence)) {
      // The answer names no generation, so it may come from a recovered minority (SAFETY 41).
      if (!own.keeps_generation) out->push_back(LeaveAction{});
    } else {
      out->push_back(FoundAction{{hello.node, current_}});
      if (!only_follow_) ExtendDeadlines(now);
    }
    return DropTarget();
  }
  if (Target* target = FindTarget(current_); target != nullptr && !target->only_follow) {
    target->stranger = own.view->BootOf(hello.node) == 0 ? hello.node : slots::NodeId();
  }
  if (hello.ended) {
    out->push_back(LeaveAction{});
    return;
  }
  if (hello.joined) {
    // A member of a log that was taken in is a member of the other, unless it has been taken out.
    if (!hello.member) {
      out->push_back(LeaveAction{});
      return DropTarget();
    }
    out->push_back(FollowAction{hello.log, hello.sequence, hello.peers});
    return;
  }
  if (own.view->seal.has_value()) {
    if (hello.takes_seal) return AskToBeTaken(own, current_, out);
    return TryLater(now);
  }
  if (only_follow_) return TryLater(now);
  Approach(own, now, hello, out);
}

void Join::Approach(const Own& own, absl::Time now, const Hello& hello,
                    std::vector<JoinAction>* out) {
  // It does not know yet that its log has ended. When it asks who is here, it hears.
  const bool ended = own.ended != nullptr &&
                     std::find(own.ended->begin(), own.ended->end(), hello.log) != own.ended->end();
  if (ended) return AskToMeet(hello, out);
  if (!hello.decides || own.begins) return TryLater(now);
  if (own.has_unowned_keys) {
    if (!unowned_noted_) {
      out->push_back(NoteAction{StrCat(
          "Cannot join the cluster at ", current_,
          " yet: this node holds keys of slots that nobody owns, which another node would get. "
          "Claim the slots (CLUSTER ADDSLOTS) or remove the keys (FLUSHALL)")});
    }
    unowned_noted_ = true;
    return TryLater(now);
  }
  unowned_noted_ = false;
  const bool bare = IsBare(own);
  const bool older = ledger::IsOlderLog(own.view->created, own.log, hello.created, hello.log);
  if (bare && !hello.bare && older) {
    if (own.busy || !own.settled) return TryLater(now);
    out->push_back(RenewAction{hello.created});
    return;
  }
  if (older || (hello.bare && !bare)) return AskToMeet(hello, out);
  other_ = hello;
  unchecked_.clear();
  for (const slots::NodeInfo& node : own.view->map.nodes) {
    if (node.id != self_) unchecked_.push_back(BusAddress(node));
  }
  CheckNextMember(own, now, out);
}

void Join::AskToMeet(const Hello& hello, std::vector<JoinAction>* out) {
  stage_ = Stage::kAskedToMeet;
  const MeetRequest request{.address = own_address_, .wanted = hello.node};
  out->push_back(AskAction{current_, std::string(kAskMeet), Encode(request)});
}

void Join::CheckNextMember(const Own& own, absl::Time now, std::vector<JoinAction>* out) {
  if (unchecked_.empty()) return Seal(own, now, out);
  stage_ = Stage::kCheckingKeys;
  SayHello(own, unchecked_.back(), out);
  unchecked_.pop_back();
}

void Join::OnMember(const Own& own, absl::Time now, const Hello& hello,
                    std::vector<JoinAction>* out) {
  if (hello.log != own.log || own.view->seal.has_value()) return TryLater(now);
  if (!hello.has_keys) return CheckNextMember(own, now, out);
  out->push_back(NoteAction{StrCat("Cannot join the cluster at ", current_,
                                   ": this cluster is the younger one, has several members and "
                                   "owns keys (node ",
                                   hello.node.ToHex(), ")")});
  DropTarget();
}

void Join::Seal(const Own& own, absl::Time now, std::vector<JoinAction>* out) {
  stage_ = Stage::kSealing;
  decide_by_ = now + kDecideWithin;
  ledger::LogSealed seal{other_.log, other_.created, own.has_keys, {current_}};
  for (const KnownPeer& peer : other_.peers) {
    if (seal.addresses.size() >= ledger::kSealAddressesMax) break;
    if (peer.address != current_) seal.addresses.push_back(peer.address);
  }
  out->push_back(ProposeAction{std::move(seal)});
}

void Join::OnDecided(const Own& own, absl::Time now, const ledger::ApplyResult& result,
                     std::vector<JoinAction>* out) {
  if (!deciding()) return;
  const Stage stage = std::exchange(stage_, Stage::kIdle);
  NoticeSeal(own, now);
  if (stage == Stage::kUnsealing) return;  // If it did not come to be, the seal is seen again.
  if (result.ok()) {
    const bool ours = own.view->seal.has_value() && own.view->seal->into == other_.log;
    return ours ? AskToBeTaken(own, current_, out) : TryLater(now);
  }
  // Sealed into another log already: that join goes first. Anything else is final.
  if (result.refusal == ledger::Refusal::kUnknownOutcome ||
      result.refusal == ledger::Refusal::kTooMany || result.refusal == ledger::Refusal::kSealed) {
    return TryLater(now);
  }
  out->push_back(NoteAction{StrCat("Cannot join the cluster at ", current_, ": ", result.message)});
  DropTarget();
}

void Join::AskToBeTaken(const Own& own, std::string address, std::vector<JoinAction>* out) {
  stage_ = Stage::kAsking;
  current_ = std::move(address);
  asked_ = *own.view->seal;
  const JoinRequest request{own.view->seal->into,
                            ledger::EncodeEntry({{}, ledger::JoinEntry(*own.view)})};
  out->push_back(AskAction{current_, std::string(kAskJoin), Encode(request)});
}

void Join::OnJoinAnswer(absl::Time now, const JoinAnswer& answer, std::vector<JoinAction>* out) {
  if (answer.refusal == ledger::Refusal::kNone) {
    out->push_back(FollowAction{answer.log, answer.sequence, answer.peers});
    return;
  }
  if (answer.ended) {
    out->push_back(LeaveAction{});
    return;
  }
  if (!answer.for_good) return;
  out->push_back(NoteAction{
      StrCat("The cluster at ", current_, " refuses to take this one in: ", answer.message)});
  DropTarget();
  stage_ = Stage::kUnsealing;
  decide_by_ = now + kDecideWithin;
  out->push_back(ProposeAction{ledger::LogUnsealed{asked_.into, asked_.at}});
}

// Joins run one at a time, so a long list of MEETs can take longer than kGiveUpAfter.
void Join::ExtendDeadlines(absl::Time now) {
  for (Target& target : targets_) {
    if (!target.only_follow) target.give_up = now + kGiveUpAfter;
  }
}

// Logs one line for a MEET whose target does not answer. A single quick failure is normal while the
// target starts, or while the two nodes exchange the secret of the bus.
void Join::NoteReach(const absl::Status& status, std::vector<JoinAction>* out) {
  Target* target = FindTarget(current_);
  if (target == nullptr || target->only_follow) return;
  const bool failed_before = std::exchange(target->failed, !status.ok());
  if (status.ok() || !(failed_before || absl::IsDeadlineExceeded(status))) return;
  if (std::exchange(target->noted, true)) return;
  out->push_back(NoteAction{
      StrCat("CLUSTER MEET cannot reach the cluster bus at ", current_, ": ",
             ToStd(status.message()),
             ". The bus listens only on loopback unless cluster-bind is set. Across hosts, set "
             "cluster-bind and the same cluster-secret on every node, and open the bus port"),
      /*warning=*/true});
}

void Join::TryLater(absl::Time now) {
  if (Target* target = FindTarget(current_)) target->next_try = now + kRetry;
}

void Join::DropTarget(const std::string& address) {
  std::erase_if(targets_, [&address](const Target& target) { return target.address == address; });
}

}  // namespace slotmesh::node
