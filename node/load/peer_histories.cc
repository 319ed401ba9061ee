#include "node/load/peer_histories.h"

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "admin/load/totals.h"

namespace slotmesh::node {
namespace {

using admin::LoadHistory;
using admin::LoadQuestion;
using admin::MemberAnswers;

// A round begins two seconds after its step has ended, when the peers have recorded that step.
int64_t CopyRoundAt(int64_t unix_seconds) { return (unix_seconds - 2) / LoadHistory::kStepSeconds; }

}  // namespace

void PeerHistories::Step(absl::Span<const slots::NodeId> peers, int64_t unix_seconds) {
  const int64_t round = CopyRoundAt(unix_seconds);
  std::map<slots::NodeId, Peer> before = std::exchange(peers_, {});
  int full_copies = 0;
  for (const slots::NodeId& id : peers) {
    Peer& peer = peers_[id] = before[id];
    if (peer.asked_round == round || !nodes_.CanCall(id)) continue;
    if (!peer.copied_round.has_value() && ++full_copies > kFullCopiesMax) continue;
    peer.asked_round = round;
    // One more step makes up for a peer whose clock is a little behind.
    const int64_t steps = round - peer.copied_round.value_or(0) + 1;
    Copy(id, std::clamp<int64_t>(steps, 1, LoadHistory::kStepsMax), unix_seconds);
  }
}

void PeerHistories::Copy(const slots::NodeId& peer, uint32_t steps, int64_t unix_seconds) {
  const auto take = [this, peer, unix_seconds](const MemberAnswers& answers) {
    for (const auto& [node, history] : admin::DecodeAnswers<LoadHistory>(answers)) {
      copies_.Add(peer.ToHex(), history, unix_seconds);
      if (std::exchange(peers_[peer].has_answered, true)) {
        peers_[peer].copied_round = CopyRoundAt(unix_seconds);
      } else {
        RestoreFrom(peer);
      }
    }
  };
  Call(peer, {LoadQuestion::Kind::kHistory, steps}, take);
}

void PeerHistories::RestoreFrom(const slots::NodeId& peer) {
  const auto take = [this](const MemberAnswers& answers) {
    for (const auto& [node, history] : admin::DecodeAnswers<LoadHistory>(answers))
      own_.Record(history);
  };
  Call(peer, {LoadQuestion::Kind::kCallersHistory, LoadHistory::kStepsMax}, take);
}

void PeerHistories::Call(const slots::NodeId& peer, const LoadQuestion& question,
                         TakeAnswers done) {
  const std::string encoded = admin::EncodeReport(question);
  const std::string_view request[] = {encoded};
  AllNodes::Ticket ticket = 0;
  nodes_.CallOne(peer, Topic::kLoad, request, &ticket);
  AwaitAnswers(nodes_, ticket, {}, std::move(done));
}

MemberAnswers PeerHistories::CopiesOf(const slots::NodeId& node, uint32_t steps) const {
  return copies_.After(own_.StartOfLast(steps),
                       [id = node.ToHex()](const std::string& one) { return one == id; });
}

MemberAnswers PeerHistories::CopiesExcept(Args ids, uint32_t steps) const {
  const std::set<std::string_view> present(ids.begin(), ids.end());
  return copies_.After(own_.StartOfLast(steps),
                       [&](const std::string& one) { return !present.contains(one); });
}

void PeerHistories::AddAbsent(MemberAnswers histories, uint32_t steps, TakeAnswers done) {
  const std::string question =
      admin::EncodeReport(LoadQuestion{LoadQuestion::Kind::kAbsentHistories, steps});
  std::vector<std::string_view> request = {question};
  for (const admin::MemberAnswer& answer : histories) request.emplace_back(answer.node);
  MemberAnswers own = CopiesExcept(Args(request).subspan(1), steps);
  const AllNodes::Ticket ticket = nodes_.Call(Topic::kLoad, request);
  AwaitAnswers(nodes_, ticket, std::move(own),
               [all = std::move(histories), done = std::move(done)](MemberAnswers copies) mutable {
                 for (admin::MemberAnswer& copy : copies)
                   all.emplace_back(std::move(copy)).copied = true;
                 done(std::move(all));
               });
}

}  // namespace slotmesh::node
