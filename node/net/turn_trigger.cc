#include "node/net/turn_trigger.h"

#include <sys/timerfd.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "boost/asio/post.hpp"
#include "slots/base/check.h"

namespace slotmesh::node {

TurnTrigger::TurnTrigger(boost::asio::io_context& io, Poller& poller, std::function<void()> turn)
    : set_(io.get_executor(), poller.descriptor()), poller_(poller), turn_(std::move(turn)) {
  CHECK(waker_.AddTo(poller));
  AwaitPoller();
}

TurnTrigger::~TurnTrigger() {
  set_.release();  // The poller closes that descriptor.
  if (alarm_ < 0) return;
  poller_.Remove(alarm_);
  close(alarm_);
}

// If the system refuses a descriptor, stays keep polling.
void TurnTrigger::AllowWaiting(Waker& posts, std::function<bool()> may_wait) {
  alarm_ = timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK | TFD_CLOEXEC);
  if (!poller_.Add(alarm_, *this) || !posts.AddTo(poller_)) return;
  posts.BeginWork();
  posts_ = &posts;
  may_wait_ = std::move(may_wait);
}

void TurnTrigger::Post() {
  if (std::exchange(posted_, true)) return;
  boost::asio::post(set_.get_executor(), [this] {
    posted_ = false;
    Turn();
  });
}

void TurnTrigger::Turn() {
  waker_.BeginWork();
  turn_();
  if (!waker_.EndWork()) Post();
}

void TurnTrigger::AwaitPoller() {
  set_.async_wait(decltype(set_)::wait_read, [this](const boost::system::error_code& error) {
    if (error) return;  // The trigger was destroyed.
    yields_ = false;
    if (poller_.Poll()) {
      Turn();
      if (!yields_) Stay();
    }
    AwaitPoller();
  });
}

void TurnTrigger::Stay() {
  if (skips_left_ > 0) {
    --skips_left_;
    return;
  }
  const bool has_paid =
      posts_ != nullptr && !posted_ && may_wait_() ? StayWaiting() : StayPolling();
  skips_ = has_paid ? 0 : std::min(2 * skips_ + 1, kSkipsMax);
  skips_left_ = skips_;
}

bool TurnTrigger::StayPolling() {
  int turns = 1;
  for (; turns < kTurnsMax && !yields_ && poller_.Poll(); ++turns) Turn();
  return turns > 1;
}

bool TurnTrigger::StayWaiting() {
  constexpr int kTurnsThatPayForAlarm = 5;
  const itimerspec end = {.it_value = {.tv_nsec = kStayNanos}};
  CHECK_EQ(timerfd_settime(alarm_, 0, &end, nullptr), 0);
  int turns = 0;
  // A post since the last wait may still be in Asio's queue, so it ends the stay too.
  for (; !yields_ && !posted_ && posts_->EndWork(); ++turns) {
    poller_.Wait();
    if (posts_->BeginWork()) yields_ = true;
    Turn();
  }
  posts_->BeginWork();
  return turns >= kTurnsThatPayForAlarm;
}

}  // namespace slotmesh::node
