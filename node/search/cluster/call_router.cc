#include "node/search/cluster/call_router.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>
#include <variant>

#include "node/config/user_limits.h"
#include "slots/base/time_units.h"

namespace slotmesh::node::search {

CallRouter::CallRouter(const SearchContext& context, Membership& cluster)
    : cluster_(cluster),
      service_(context, std::bind_front(&CallRouter::Send, this)),
      last_round_(context.engine.random()) {}

void CallRouter::OnFrame(const slots::NodeId& from, std::string_view bytes) {
  // Only members may query this node's keys.
  if (cluster_.picture().Shown().FindNode(from) == nullptr) return;
  std::optional<Frame> frame = DecodeFrame(bytes);
  if (!frame) {
    ++bad_frames_;
    return;
  }
  Deliver(from, *std::move(frame));
}

bool CallRouter::Send(const slots::NodeId& to, Frame frame) {
  if (to != cluster_.self()) return cluster_.Send(to, EncodeFrame(std::move(frame)));
  Deliver(to, std::move(frame));
  return true;
}

void CallRouter::Deliver(const slots::NodeId& from, Frame frame) {
  Frame::Body& body = frame.body;
  if (auto* call = std::get_if<CallFrame>(&body))
    return service_.OnCall(from, frame.id, std::move(*call));
  if (std::holds_alternative<ProbeFrame>(body)) return service_.OnProbe(from, frame.id);
  if (std::holds_alternative<CancelFrame>(body)) return service_.OnCancel(from, frame.id);
  // The remaining types are a shard's replies. Their round may have ended or been cancelled.
  const auto found = rounds_.find(frame.id.round);
  if (found == rounds_.end()) return;
  Round& round = *found->second;
  if (auto* part = std::get_if<PartFrame>(&body)) {
    if (part->ends_window) Send(from, {frame.id, ProbeFrame()});  // Acknowledges the window.
    // A part wakes no task, so it must be accounted for here.
    const size_t before = round.coverage_.held_bytes();
    round.coverage_.OnPart(frame.id.call, std::move(*part));
    return round.memory_.Add(round.coverage_.held_bytes() - before);
  }
  round.coverage_.OnAnswer(round.task_.now_ns(), frame.id.call,
                           std::get<AnswerFrame>(std::move(body)));
  round.task_.Wake();
}

Round::Round(CallRouter& router, ScheduledTask& task, QueryMemory::Account& memory,
             const QueryCall& query_call, const slots::SlotSet& slots, bool prefers_replicas)
    : router_(router),
      task_(task),
      memory_(memory),
      query_call_(query_call),
      id_(++router.last_round_),
      // A query may have two rounds, and the second ones must not all reach the same replica.
      coverage_(slots, {.self = router.cluster_.self(),
                        .prefers_replicas = prefers_replicas,
                        .replica_choice = id_ / 2}) {
  router_.rounds_[id_] = this;
}

// NOLINTNEXTLINE(bugprone-exception-escape): std::visit throws only for a valueless variant.
Round::~Round() {
  router_.rounds_.erase(id_);
  Perform(coverage_.Abandon(), 0);
}

bool Round::Run(int64_t deadline_ns) {
  // A shard's limit is a little earlier, so that the error can give the shard's reason.
  constexpr int64_t kMarginMillisMax = 50;
  const int64_t now_ns = task_.now_ns();
  const int64_t left_ms = std::max<int64_t>(deadline_ns - now_ns, 0) / kNanosPerMilli;
  const int64_t margin_ms = std::min(left_ms / 10, kMarginMillisMax);
  Perform(coverage_.Advance(now_ns, router_.cluster_.picture()), left_ms - margin_ms);
  if (!coverage_.done()) task_.WakeAt(coverage_.next_step_ns());
  return coverage_.done();
}

void Round::Perform(std::vector<Coverage::Output> outputs, uint32_t timeout_ms) {
  for (Coverage::Output& output : outputs) {
    const auto send = [&](Frame::Body body) {
      return router_.Send(output.node, {{id_, output.call}, std::move(body)});
    };
    switch (output.type) {
      case Coverage::Output::Type::kCall: {
        CallFrame call{query_call_, std::move(output.assignment), timeout_ms};
        if (router_.cluster_.picture().protocol < kUserLimitsProtocol) call.query_call.user.clear();
        if (send(std::move(call))) break;
        // The call is known to be lost, so its retry need not wait for a probe.
        coverage_.OnAnswer(task_.now_ns(), output.call,
                           {{CallOutcome::kRefused, "it cannot be reached"}});
        break;
      }
      case Coverage::Output::Type::kProbe:
        send(ProbeFrame());
        break;
      case Coverage::Output::Type::kCancel:
        send(CancelFrame());
        break;
    }
  }
}

}  // namespace slotmesh::node::search
