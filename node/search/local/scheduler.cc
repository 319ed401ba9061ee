#include "node/search/local/scheduler.h"

#include <utility>

namespace slotmesh::node::search {

void Scheduler::RunUntil(int64_t end_ns, absl::FunctionRef<void(Budget&)> work) const {
  const auto is_over = [&] { return now_ns() >= end_ns; };
  Budget budget(is_over);
  work(budget);
}

bool Scheduler::RunInline(absl::FunctionRef<void(Budget&)> work) {
  if (inline_ns_ >= kInlineNanosMax) return false;
  const int64_t begin_ns = now_ns();
  RunUntil(begin_ns + kInlineNanosMax - inline_ns_, work);
  inline_ns_ += now_ns() - begin_ns;
  // Only a turn renews the allowance. It is posted once a quarter is used, so that several short
  // queries share the cost of posting it.
  if (inline_ns_ >= kInlineNanosMax / 4) PostTurn();
  return true;
}

void Scheduler::PostTurn() {
  if (turn_posted_) return;
  turn_posted_ = true;
  host_.post(lifetime_.Guard([this] { RunTurn(); }));
}

void Scheduler::RunTurn() {
  // Each step costs this much, so that tasks which report no work cannot prolong a slice for ever.
  constexpr int64_t kStepNanos = 10'000;
  inline_ns_ = 0;
  while (!sleeping_.empty() && sleeping_.begin()->first <= now_ns()) {
    ScheduledTask& task = *sleeping_.begin()->second;
    task.CancelAlarm();
    task.Wake();
  }
  for (std::list<ScheduledTask*>& lane : ready_) {
    if (lane.empty()) continue;
    RunUntil(now_ns() + kSliceNanos, [&](Budget& budget) {
      do {
        // The task leaves the lane before its step, in which it may wake or destroy itself.
        ScheduledTask& task = *lane.front();
        lane.pop_front();
        task.place_.reset();
        task.Step(budget);
      } while (!lane.empty() && budget.Spend(kStepNanos));
    });
  }
  // The flag stayed set during the steps, so that their calls of Wake() posted nothing.
  turn_posted_ = false;
  if (!ready_[0].empty() || !ready_[1].empty()) PostTurn();
  ArmTimer();
}

void Scheduler::ArmTimer() {
  if (sleeping_.empty()) return;
  const int64_t due_ns = sleeping_.begin()->first;
  // The host's delays cannot be cancelled. An earlier one causes a turn, which arms the next.
  if (!timers_.empty() && *timers_.begin() <= due_ns) return;
  timers_.insert(due_ns);
  host_.delay(std::chrono::nanoseconds(due_ns - now_ns()), lifetime_.Guard([this, due_ns] {
    timers_.erase(due_ns);
    PostTurn();
  }));
}

ScheduledTask::~ScheduledTask() {
  if (place_) lane_.erase(*place_);
  CancelAlarm();
}

void ScheduledTask::Wake() {
  if (place_) return;
  place_ = lane_.insert(lane_.end(), this);
  scheduler_.PostTurn();
}

void ScheduledTask::WakeAt(int64_t due_ns) {
  if (alarm_ && (*alarm_)->first <= due_ns) return;
  CancelAlarm();
  alarm_ = scheduler_.sleeping_.emplace(due_ns, this);
  scheduler_.ArmTimer();
}

void ScheduledTask::CancelAlarm() {
  if (alarm_) scheduler_.sleeping_.erase(*alarm_);
  alarm_.reset();
}

}  // namespace slotmesh::node::search
