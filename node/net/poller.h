// An edge-triggered epoll set: it notifies watchers that their descriptors have become ready.
//
// A watcher hears of each arrival once, and must remember bytes that it leaves unread. Under load
// this costs one system call for all ready sockets. Thread-compatible. The poller borrows its
// watchers, so call Remove() before a watcher is destroyed or its descriptor is closed.
#ifndef SLOTMESH_NODE_NET_POLLER_H_
#define SLOTMESH_NODE_NET_POLLER_H_

#include <sys/epoll.h>

#include <array>
#include <cstddef>

namespace slotmesh::node {

class Poller {
 public:
  struct Ready {
    bool readable = false;  // Bytes, the end of the stream or an error have arrived.
    bool writable = false;  // A send would make progress or fail.
    bool hung_up = false;   // The end of the stream or an error follows the unread bytes.
    bool urgent = false;    // The unread bytes include an urgent one (MSG_OOB).
  };
  class Watcher {
   public:
    // REQUIRES: it destroys no watcher and does not call Poll().
    virtual void OnReady(Ready ready) = 0;

   protected:
    ~Watcher() = default;
  };

  Poller();
  ~Poller();
  Poller(const Poller&) = delete;
  Poller& operator=(const Poller&) = delete;

  // Negative if the system refused a descriptor for the set. Add() then fails.
  int descriptor() const { return set_; }

  // Watches for input. Returns false if the system refuses.
  bool Add(int descriptor, Watcher& watcher);
  // Starts or stops watching for room to send. REQUIRES: Add() has succeeded.
  void WatchRoom(int descriptor, Watcher& watcher, bool on);
  void Remove(int descriptor);

  // Notifies the watchers whose descriptors are ready. Returns false if there were none.
  bool Poll() { return Notify(/*timeout_ms=*/0); }
  // Blocks until a descriptor is ready or a signal arrives, and notifies the watchers.
  void Wait() { Notify(/*timeout_ms=*/-1); }

 private:
  static constexpr size_t kEventsMax = 256;  // Further events wait for the next call.

  bool Notify(int timeout_ms);

  const int set_;
  std::array<epoll_event, kEventsMax> events_{};
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_POLLER_H_
