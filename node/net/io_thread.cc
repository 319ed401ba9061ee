#include "node/net/io_thread.h"

#include <sys/prctl.h>

#include <cerrno>
#include <csignal>
#include <cstring>
#include <utility>

#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// The kernel's default would lengthen each pause by 50 microseconds.
constexpr int64_t kTimerSlackNanos = 1000;
// A shorter pause would cost more than it saves.
constexpr int64_t kPauseNanosMin = 10'000;

// Signals that are sent to the process, such as the watchdog's, must reach the engine thread.
sigset_t AllButFaults() {
  sigset_t set;
  sigfillset(&set);
  for (const int fault : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTRAP})
    sigdelset(&set, fault);
  return set;
}

absl::Status CannotStart(int error) {
  return absl::ResourceExhaustedError(StrCat("Cannot start an I/O thread: ", std::strerror(error)));
}

}  // namespace

IoThread::IoThread(const Environment& environment)
    : env_(environment), loop_(environment.settings, environment.clock) {}

absl::StatusOr<std::unique_ptr<IoThread>> IoThread::Create(const Environment& environment) {
  std::unique_ptr<IoThread> thread(new IoThread(environment));
  if (!thread->waker_.AddTo(thread->loop_.poller())) return CannotStart(errno);
  return thread;
}

absl::Status IoThread::Start(size_t number) {
  const auto run = [](void* self) -> void* {
    static_cast<IoThread*>(self)->Run();
    return nullptr;
  };
  const sigset_t blocked = AllButFaults();
  sigset_t before;
  pthread_sigmask(SIG_SETMASK, &blocked, &before);
  pthread_t thread{};
  const int error = pthread_create(&thread, nullptr, run, this);
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  if (error != 0) return CannotStart(error);
  pthread_setname_np(thread, StrCat("io_thd_", number).c_str());
  thread_ = thread;
  return absl::OkStatus();
}

void IoThread::Stop(std::deque<SocketEvent>& inbox) {
  if (thread_.has_value()) {
    stops_ = true;
    waker_.Wake();
    pthread_join(*thread_, nullptr);
    thread_.reset();
  }
  HandleMessages();
  for (const SocketMessage& message : waiting_messages_) loop_.Post(message);
  waiting_messages_.clear();
  CollectEvents(inbox);
  inbox.insert(inbox.end(), loop_.events().begin(), loop_.events().end());
  loop_.events().clear();
}

void IoThread::PublishMessages() {
  if (waiting_messages_.empty()) return;
  messages_.Publish(waiting_messages_);
  waker_.Wake();
}

void IoThread::CollectEvents(std::deque<SocketEvent>& inbox) {
  const auto take = [&inbox](const SocketEvent& event) { inbox.push_back(event); };
  if (events_.Consume(take)) waker_.Wake();
}

void IoThread::Run() {
  prctl(PR_SET_TIMERSLACK, kTimerSlackNanos);
  AllocatorGauge::Reporter memory(env_.gauge);
  bool polled = false;
  while (true) {
    waker_.BeginWork();
    if (stops_) return;
    // The engine wakes this thread when it has made room for the events that are left.
    const bool backed_up = !PublishEvents();
    const bool shakes_hands = loop_.has_handshakes();
    const int64_t begin_ns = shakes_hands ? env_.clock.MonotonicNanos() : 0;
    HandleMessages();
    if (!backed_up && (loop_.ready_count() > 0 || PauseNanos() < kPauseNanosMin)) ReadSome(polled);
    if (shakes_hands && PublishEvents()) loop_.ShakeHands(begin_ns);
    memory.Report();
    const bool idle = !PublishEvents() || (loop_.ready_count() == 0 && !loop_.has_handshakes());
    const int64_t pause_ns = idle ? PauseNanos() : 0;
    const bool pauses = pause_ns >= kPauseNanosMin;
    if (pauses) waker_.Pause(pause_ns);
    polled = idle && !pauses && waker_.EndWork();
    if (polled) loop_.poller().Wait();
  }
}

int64_t IoThread::PauseNanos() {
  const PollPacer& pacer = loop_.state().pacer;
  if (pacer.interval_ns() == 0 || !env_.settings.may_pause()) return 0;
  return pacer.next_poll_ns() - env_.clock.MonotonicNanos();
}

void IoThread::ReadSome(bool polled) {
  if (!polled) loop_.poller().Poll();
  if (loop_.ready_count() > 0) loop_.state().pacer.OnPoll(env_.clock.MonotonicNanos());
  for (size_t reads = 0; reads < kReadsAtOnceMax && loop_.ReadNext();) ++reads;
}

bool IoThread::PublishEvents() {
  std::deque<SocketEvent>& events = loop_.events();
  if (!events.empty()) events_.Publish(events);
  bool& wakes_engine = loop_.state().wakes_engine;
  if (wakes_engine || !events.empty()) env_.wake_engine();
  // The awaited event may be among those that did not fit.
  if (events.empty()) wakes_engine = false;
  return events.empty();
}

void IoThread::HandleMessages() {
  if (messages_.Consume([this](const SocketMessage& message) { loop_.Post(message); }))
    env_.wake_engine();
}

}  // namespace slotmesh::node
