#include "node/net/turn_trigger.h"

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

// The poller closes the descriptor.
TurnTrigger::~TurnTrigger() { set_.release(); }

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
    bool more = PollAndTurn();
    for (int turns = 1; turns < kTurnsMax && more && !yields_; ++turns) more = PollAgain();
    AwaitPoller();
  });
}

bool TurnTrigger::PollAndTurn() {
  if (!poller_.Poll()) return false;
  Turn();
  return true;
}

bool TurnTrigger::PollAgain() {
  if (skips_left_ > 0) {
    --skips_left_;
    return false;
  }
  const bool found = PollAndTurn();
  skips_ = found ? 0 : std::min(2 * skips_ + 1, kSkipsMax);
  skips_left_ = skips_;
  return found;
}

}  // namespace slotmesh::node
