#include "node/cluster/control/member_search.h"

#include <algorithm>
#include <utility>

#include "slots/base/host_port.h"
#include "slots/base/strings.h"
#include "slots/cluster_size.h"

namespace slotmesh::node {
namespace {

bool IsIpAddress(const std::string& host) {
  return host.contains(':') || host.find_first_not_of("0123456789.") == std::string::npos;
}

bool IsVoter(const ControlFacts& facts) {
  const slots::NodeInfo* own = facts.map.FindNode(facts.self);
  return own != nullptr && own->voter;
}

// The entries of `source` whose turn it is. Consecutive turns cover all entries.
template <typename T>
std::vector<T> Slice(const std::vector<T>& source, uint64_t turn, size_t count_max) {
  const size_t count = std::min(source.size(), count_max);
  std::vector<T> slice;
  slice.reserve(count);
  for (size_t i = 0; i < count; ++i) {
    slice.push_back(source[((turn % source.size()) * count + i) % source.size()]);
  }
  return slice;
}

}  // namespace

void MemberSearch::ReplaceHints(std::vector<AddressHint> hints) {
  hints_ = std::move(hints);
  round_at_ = absl::InfinitePast();
}

void MemberSearch::Verify(const std::string& address) {
  if (peers_.all().empty()) return;
  std::erase_if(queue_, [&](const Probe& probe) { return probe.address == address; });
  if (queue_.size() >= kQueuedMax) queue_.pop_back();
  queue_.push_front({address, /*searches=*/false});
}

void MemberSearch::Step(const ControlFacts& facts, ControlOutput* out) {
  if (facts.now >= round_at_) {
    round_at_ = facts.now + kRoundInterval;
    ++round_;
    sent_in_round_ = 0;
    const std::set<slots::NodeId> wanted = Wanted(facts);
    if (wanted.empty()) {
      std::erase_if(queue_, [](const Probe& probe) { return probe.searches; });
      reported_.clear();
    } else if (IsDue(facts)) {
      StartRound(facts, wanted, out);
    }
  }
  SendProbes(facts, out);
}

std::set<slots::NodeId> MemberSearch::Wanted(const ControlFacts& facts) const {
  std::set<slots::NodeId> wanted;
  if (!facts.has_majority) {
    for (const KnownPeer& peer : peers_.all()) wanted.insert(peer.node);
    return wanted;
  }
  // A voter that has never heard a direct peer misses it too.
  const bool voter = IsVoter(facts);
  for (uint32_t i = 0; i < facts.peers.size(); ++i) {
    const gossip::MemberView member = facts.peers.At(i);
    const bool missing =
        member.state == gossip::State::kDead || (voter && member.direct && member.incarnation == 0);
    if (missing && member.member->id != facts.self) wanted.insert(member.member->id);
  }
  return wanted;
}

uint64_t MemberSearch::Slowdown() const {
  return std::min<uint64_t>(1 + peers_.all().size() / slots::kSmallClusterMax, kSlowdownMax);
}

// Members that do not vote search too, because they may be the only ones that have seeds.
bool MemberSearch::IsDue(const ControlFacts& facts) const {
  if (!facts.has_majority) return (first_turn_ + round_) % Slowdown() == 0;
  uint64_t rounds = kRoundsPerSearchWithMajority * Slowdown();
  if (!IsVoter(facts)) rounds = std::max(rounds, peers_.all().size() / kSearchingNonVoters);
  return (first_turn_ + round_) % rounds == 0;
}

void MemberSearch::StartRound(const ControlFacts& facts, const std::set<slots::NodeId>& wanted,
                              ControlOutput* out) {
  skipped_.clear();
  std::vector<std::string> linked;  // These members may know where the others are.
  std::vector<std::string> remembered;
  for (const KnownPeer& peer : peers_.all()) {
    if (!wanted.contains(peer.node)) {
      skipped_.insert(peer.address);
    } else {
      (peers_.IsLinked(peer.node) ? linked : remembered).push_back(peer.address);
    }
  }
  std::vector<AddressHint> seeds;
  std::vector<AddressHint> hinted;
  for (const AddressHint& hint : hints_) {
    if (hint.node.is_zero()) seeds.push_back(hint);
    if (wanted.contains(hint.node)) hinted.push_back(hint);
  }
  std::vector<AddressHint> named;
  for (const slots::NodeInfo& node : facts.map.data().nodes) {
    if (wanted.contains(node.id) && !node.hostname.empty()) {
      named.push_back({node.id, node.hostname, node.bus_port});
    }
  }
  const uint64_t turn = first_turn_ + searches_++;
  const size_t count = std::max<size_t>(1, kPerSourceMax / Slowdown());
  // Linked members mostly give the same answer, and each probe of one costs a TLS handshake.
  for (const std::string& address : Slice(linked, turn, 1)) Enqueue(address);
  for (const std::vector<AddressHint>* source : {&seeds, &hinted, &named}) {
    for (const AddressHint& hint : Slice(*source, turn, count)) Try(hint, out);
  }
  for (const std::string& address : Slice(remembered, turn, count)) Enqueue(address);
}

void MemberSearch::Try(const AddressHint& hint, ControlOutput* out) {
  if (IsIpAddress(hint.host)) return Enqueue(JoinHostPort(hint.host, hint.bus_port));
  if (!lookups_.contains(hint.host)) {
    if (lookups_.size() >= kLookupsOpenMax) return;
    out->lookups.push_back(hint.host);
  }
  lookups_[hint.host].insert(hint.bus_port);
}

void MemberSearch::OnResolved(const Resolved& resolved, ControlOutput* out) {
  const auto lookup = lookups_.extract(resolved.host);
  if (lookup.empty()) return;
  if (!resolved.ips.ok()) {
    if (!IsNewProblem(resolved.host)) return;
    out->notes.push_back(StrCat("Cannot resolve ", resolved.host, " to look for other members: ",
                                ToStd(resolved.ips.status().message()), ". This node retries"));
    return;
  }
  // Each round starts further on, because the queue may not have room for all addresses.
  const std::vector<std::string>& ips = *resolved.ips;
  for (size_t i = 0; i < ips.size(); ++i) {
    const std::string& ip =
        ips[(first_turn_ % ips.size() + searches_ * kProbesPerRoundMax + i) % ips.size()];
    for (const uint16_t port : lookup.mapped()) Enqueue(JoinHostPort(ip, port));
  }
}

void MemberSearch::Enqueue(const std::string& address) {
  if (queue_.size() >= kQueuedMax || !skipped_.insert(address).second) return;
  const auto same = [&](const Probe& probe) { return probe.address == address; };
  if (std::none_of(queue_.begin(), queue_.end(), same)) queue_.push_back({address});
}

void MemberSearch::SendProbes(const ControlFacts& facts, ControlOutput* out) {
  while (!queue_.empty() && open_.size() < kProbesOpenMax && sent_in_round_ < kProbesPerRoundMax) {
    Probe probe = std::move(queue_.front());
    queue_.pop_front();
    const auto same = [&](const auto& open) { return open.second.address == probe.address; };
    if (probe.searches && std::any_of(open_.begin(), open_.end(), same)) continue;
    ++sent_in_round_;
    out->asks.push_back({++last_ask_, probe.address, std::string(kAskHello),
                         Encode(HelloRequest{facts.self, facts.log, {}})});
    open_.emplace(last_ask_, std::move(probe));
  }
}

std::optional<std::string> MemberSearch::OnAnswered(const ControlFacts& facts,
                                                    const std::string& own_address,
                                                    const Answered& answer, ControlOutput* out) {
  const auto open = open_.extract(answer.ask);
  if (open.empty() || !answer.answer.ok()) return std::nullopt;
  const Probe& probe = open.mapped();
  const absl::StatusOr<Hello> hello = DecodeHello(*answer.answer);
  if (!hello.ok() || hello->node == facts.self) return std::nullopt;
  if (hello->log == facts.log) {
    OnMember(facts, own_address, probe, *hello, out);
    const bool removed = !hello->member && hello->sequence > facts.map.version().sequence;
    return removed ? std::optional(probe.address) : std::nullopt;
  }
  if (hello->joined || hello->ended) return probe.address;
  // A member that is still switching to this node's log is no stranger.
  if (probe.searches && peers_.Find(hello->node) == nullptr && IsNewProblem(probe.address)) {
    out->notes.push_back(StrCat("Node ", hello->node.ToHex(), " at ", probe.address,
                                " is not a member of this cluster, so this node ignores it"));
  }
  return std::nullopt;
}

void MemberSearch::OnMember(const ControlFacts& facts, const std::string& own_address,
                            const Probe& probe, const Hello& hello, ControlOutput* out) {
  const auto lists = [&](const KnownPeer& peer) {
    return std::find(hello.peers.begin(), hello.peers.end(), peer) != hello.peers.end();
  };
  // A member may answer at several addresses. Each switch between them would close its streams.
  const KnownPeer found{hello.node, probe.address};
  if (lists(found) || !peers_.IsLinked(hello.node)) peers_.OnFound(facts, found, out);
  if (!probe.searches) return;
  if (!lists({facts.self, own_address})) {
    const MeetRequest request{own_address, hello.node, /*only_follow=*/true};
    out->asks.push_back({++last_ask_, probe.address, std::string(kAskMeet), Encode(request)});
  }
  for (const KnownPeer& reported : hello.peers) {
    const KnownPeer* known = peers_.Find(reported.node);
    if (known != nullptr && *known != reported && !peers_.IsLinked(reported.node)) {
      Enqueue(reported.address);
    }
  }
}

bool MemberSearch::IsNewProblem(const std::string& subject) {
  return reported_.size() < kReportedMax && reported_.insert(subject).second;
}

}  // namespace slotmesh::node
