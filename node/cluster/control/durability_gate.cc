#include "node/cluster/control/durability_gate.h"

#include <algorithm>
#include <utility>
#include <variant>
#include <vector>

namespace slotmesh::node {
namespace {

template <typename T>
void MoveTail(std::vector<T>& from, size_t first, std::vector<T>& to) {
  for (size_t i = first; i < from.size(); ++i) to.push_back(std::move(from[i]));
  from.resize(first);
}

bool IsRepeatedBySender(const ControlInput& input) {
  return std::holds_alternative<FrameCame>(input) || std::holds_alternative<RpcRequest>(input) ||
         std::holds_alternative<PeerRefused>(input) || std::holds_alternative<LocalState>(input);
}

}  // namespace

DurabilityGate::Scope::Scope(DurabilityGate& gate, ControlOutput* out)
    : gate_(gate),
      out_(*out),
      asks_(out->asks.size()),
      answers_(out->answers.size()),
      decided_(out->decided.size()) {}

DurabilityGate::Scope::~Scope() {
  if (gate_.queue_.shared().durable) return;
  ControlOutput held;
  MoveTail(out_.asks, asks_, held.asks);
  MoveTail(out_.answers, answers_, held.answers);
  const auto successes = std::stable_partition(
      out_.decided.begin() + static_cast<ptrdiff_t>(decided_), out_.decided.end(),
      [](const ControlOutput::Decided& one) { return !one.status.ok(); });
  MoveTail(out_.decided, static_cast<size_t>(successes - out_.decided.begin()), held.decided);
  if (gate_.promises_.size() >= kWaitingMax) held.answers.clear();
  if (held.asks.empty() && held.answers.empty() && held.decided.empty()) return;
  gate_.promises_.push_back({gate_.queue_.shared_end(), std::move(held)});
}

absl::Status DurabilityGate::Pass(const ControlInput& input, ControlOutput* out,
                                  absl::FunctionRef<absl::Status(const ControlInput&)> step) {
  if (founding_ && !std::holds_alternative<Written>(input)) {
    const bool dropped = inputs_.size() >= kWaitingMax && IsRepeatedBySender(input);
    if (!dropped && !std::holds_alternative<TimePassed>(input)) inputs_.push_back(input);
    return absl::OkStatus();
  }
  if (founding_) *out = std::exchange(founder_output_, {});
  absl::Status status = step(input);
  Finish(out);
  for (; status.ok() && !founding_ && !inputs_.empty(); inputs_.pop_front()) {
    status = step(inputs_.front());
    Finish(out);
  }
  return status;
}

void DurabilityGate::Finish(ControlOutput* out) {
  for (; !promises_.empty() && queue_.SharedReached(promises_.front().position);
       promises_.pop_front()) {
    ControlOutput& held = promises_.front().output;
    MoveTail(held.asks, 0, out->asks);
    MoveTail(held.answers, 0, out->answers);
    MoveTail(held.decided, 0, out->decided);
  }
  founding_ = founding_ && !queue_.LedgerReached(queue_.ledger_end());
  if (founding_) founder_output_ = std::exchange(*out, {});
}

}  // namespace slotmesh::node
