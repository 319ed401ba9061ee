#include "node/net/poller.h"

#include <unistd.h>

#include <cstdint>

#include "slots/base/check.h"

namespace slotmesh::node {
namespace {

constexpr uint32_t kInput = EPOLLIN | EPOLLPRI | EPOLLRDHUP | EPOLLET;
constexpr uint32_t kBroken = EPOLLHUP | EPOLLERR;
constexpr uint32_t kHungUp = EPOLLRDHUP | kBroken;

bool Control(int set, int operation, int descriptor, uint32_t events, Poller::Watcher& watcher) {
  epoll_event event{};
  event.events = events;
  event.data.ptr = &watcher;
  return epoll_ctl(set, operation, descriptor, &event) == 0;
}

}  // namespace

Poller::Poller() : set_(epoll_create1(EPOLL_CLOEXEC)) {}

Poller::~Poller() {
  if (set_ >= 0) close(set_);
}

bool Poller::Add(int descriptor, Watcher& watcher) {
  return Control(set_, EPOLL_CTL_ADD, descriptor, kInput, watcher);
}

void Poller::WatchRoom(int descriptor, Watcher& watcher, bool on) {
  CHECK(Control(set_, EPOLL_CTL_MOD, descriptor, on ? kInput | EPOLLOUT : kInput, watcher));
}

void Poller::Remove(int descriptor) { epoll_ctl(set_, EPOLL_CTL_DEL, descriptor, nullptr); }

bool Poller::Notify(int timeout_ms) {
  const int count = epoll_wait(set_, events_.data(), kEventsMax, timeout_ms);
  for (int i = 0; i < count; ++i) {
    const uint32_t events = events_[i].events;
    static_cast<Watcher*>(events_[i].data.ptr)
        ->OnReady({.readable = (events & (EPOLLIN | EPOLLPRI | kHungUp)) != 0,
                   .writable = (events & (EPOLLOUT | kBroken)) != 0,
                   .hung_up = (events & kHungUp) != 0,
                   .urgent = (events & EPOLLPRI) != 0});
  }
  return count > 0;
}

}  // namespace slotmesh::node
