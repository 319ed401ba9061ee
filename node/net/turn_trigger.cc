#include "node/net/turn_trigger.h"

#include <algorithm>
#include <utility>

#include "boost/asio/post.hpp"

namespace slotmesh::node {

TurnTrigger::TurnTrigger(boost::asio::io_context& io, Poller& poller, std::function<void()> turn)
    : set_(io.get_executor(), poller.descriptor()), poller_(poller), turn_(std::move(turn)) {
  AwaitPoller();
}

// The poller closes the descriptor.
TurnTrigger::~TurnTrigger() { set_.release(); }

void TurnTrigger::Wake() {
  if (posted_.exchange(true)) return;
  boost::asio::post(set_.get_executor(), [this] {
    // The exchange makes the work of each Wake() that saw `true` visible to this turn.
    posted_.exchange(false);
    turn_();
  });
}

void TurnTrigger::AwaitPoller() {
  set_.async_wait(decltype(set_)::wait_read, [this](const boost::system::error_code& error) {
    if (error) return;  // The trigger was destroyed.
    bool more = PollAndTurn();
    for (int turns = 1; turns < kTurnsMax && more; ++turns) more = PollAgain();
    AwaitPoller();
  });
}

bool TurnTrigger::PollAndTurn() {
  if (!poller_.Poll()) return false;
  turn_();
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
