#include "node/cluster/all_nodes/exchange.h"

#include <optional>
#include <variant>

#include "slots/base/check.h"

namespace slotmesh::node::all_nodes {
namespace {

// The memory that a word takes at the caller. It also exceeds the word's size in a frame.
size_t BytesOf(std::string_view word) { return word.size() + sizeof(std::string); }

}  // namespace

AllNodes::Ticket Exchange::Call(Topic topic, Args request) {
  Ticket ticket = 0;
  network_.ForEachLive([&](const slots::NodeId& node) { CallOne(node, topic, request, &ticket); });
  return ticket;
}

bool Exchange::CallOne(const slots::NodeId& node, Topic topic, Args request, Ticket* ticket) {
  // A busy script makes a node silent, and urgent requests are meant for just that node.
  const bool awaits =
      (IsUrgent(topic) || !IsSilent(node)) && (*ticket != 0 || pending_.size() < kPendingMax);
  Ticket sent = 0;
  if (awaits) sent = *ticket != 0 ? *ticket : ++last_ticket_;
  const RequestFrame frame{sent, topic, {request.begin(), request.end()}};
  if (!network_.Send(node, Encode(frame))) return false;
  if (!awaits) return true;
  *ticket = sent;
  Pending& pending = pending_[sent];
  pending.awaited.push_back(node);
  const int64_t now_ms = network_.MonotonicMillis();
  pending.until_ms = now_ms + kWaitMillis;
  unheard_.try_emplace(node, Unheard{.since_ms = now_ms, .probed_ms = now_ms});
  return true;
}

bool Exchange::IsSilent(const slots::NodeId& node) const {
  const auto found = unheard_.find(node);
  return found != unheard_.end() && found->second.silent;
}

void Exchange::Await(Ticket ticket, std::function<void(const Answers&)> done) {
  const auto found = pending_.find(ticket);
  CHECK(found != pending_.end());
  found->second.waiters.push_back(std::move(done));
}

bool Exchange::OnFrame(const Caller& from, std::string_view bytes) {
  if (!IsFrame(bytes)) return false;
  const std::optional<Frame> frame = Decode(bytes);
  if (!frame.has_value() || !network_.IsMember(from.node)) {
    ++bad_frames_;
    return true;
  }
  unheard_.erase(from.node);
  std::visit([&](const auto& one) { On(from, one); }, *frame);
  return true;
}

void Exchange::On(const Caller& from, const RequestFrame& frame) {
  const auto found = answerers_.find(frame.topic);
  const Answer answer = found == answerers_.end() ? Answer() : found->second(from, frame.words);
  AnswerFrame reply{.ticket = frame.ticket, .words = {}};
  size_t bytes = 0;
  for (const std::string& word : answer) {
    bytes += BytesOf(word);
    // The caller of ticket 0 needs only a sign of life.
    if (frame.ticket == 0 || bytes > kAnswerBytesMax) break;
    reply.words.push_back(word);
  }
  network_.Send(from.node, Encode(reply));
}

void Exchange::On(const Caller& from, const AnswerFrame& frame) {
  const auto found = pending_.find(frame.ticket);
  if (found == pending_.end()) return;
  Pending& pending = found->second;
  if (std::erase(pending.awaited, from.node) == 0) return;
  size_t bytes = 0;
  for (const std::string_view word : frame.words) bytes += BytesOf(word);
  if (held_bytes_ + bytes <= kHeldBytesMax) {
    pending.answers.emplace_back(frame.words.begin(), frame.words.end());
    pending.bytes += bytes;
    held_bytes_ += bytes;
  }
  if (pending.awaited.empty()) Finish(frame.ticket);
}

void Exchange::Finish(Ticket ticket) {
  const auto entry = pending_.extract(ticket);
  const Pending& pending = entry.mapped();
  held_bytes_ -= pending.bytes;
  for (const auto& done : pending.waiters) done(pending.answers);
}

void Exchange::StopAwaiting(absl::FunctionRef<bool(const slots::NodeId&, const Pending&)> skips) {
  // A waiter may start another RPC, so the waiters run after the walk.
  std::vector<Ticket> over;
  for (auto& entry : pending_) {
    Pending& pending = entry.second;
    std::erase_if(pending.awaited, [&](const slots::NodeId& node) { return skips(node, pending); });
    if (pending.awaited.empty()) over.push_back(entry.first);
  }
  for (const Ticket ticket : over) Finish(ticket);
}

void Exchange::OnLost(const slots::NodeId& peer) {
  unheard_.erase(peer);
  maps_.OnLost(peer);
  StopAwaiting([&](const slots::NodeId& node, const Pending&) { return node == peer; });
}

void Exchange::WatchUnheard(int64_t now_ms) {
  std::erase_if(unheard_, [&](const auto& entry) { return !network_.IsLive(entry.first); });
  for (auto& [node, unheard] : unheard_) {
    unheard.silent = now_ms - unheard.since_ms >= kWaitMillis;
    if (now_ms - unheard.probed_ms < kProbeMillis) continue;
    unheard.probed_ms = now_ms;
    network_.Send(node, Encode(RequestFrame{.ticket = 0, .topic = Topic::kDelivered}));
  }
}

void Exchange::Poll() {
  const int64_t now_ms = network_.MonotonicMillis();
  WatchUnheard(now_ms);
  StopAwaiting([&](const slots::NodeId& node, const Pending& pending) {
    return now_ms >= pending.until_ms || !network_.IsLive(node);
  });
  maps_.Poll();
}

}  // namespace slotmesh::node::all_nodes
