#include "node/net/io_thread.h"

#include <sys/prctl.h>

#include <cerrno>
#include <csignal>
#include <cstring>
#include <utility>

#include "slots/strings.h"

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
  if (!thread->doorbell_.AddTo(thread->loop_.poller())) return CannotStart(errno);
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

void IoThread::Stop(std::deque<Report>& inbox) {
  if (thread_.has_value()) {
    stops_ = true;
    doorbell_.Ring();
    pthread_join(*thread_, nullptr);
    thread_.reset();
  }
  ObeyOrders();
  for (const Order& order : waiting_orders_) loop_.Give(order);
  waiting_orders_.clear();
  CollectReports(inbox);
  inbox.insert(inbox.end(), loop_.reports().begin(), loop_.reports().end());
  loop_.reports().clear();
}

void IoThread::PublishOrders() {
  if (waiting_orders_.empty()) return;
  orders_.Publish(waiting_orders_);
  doorbell_.Ring();
}

void IoThread::CollectReports(std::deque<Report>& inbox) {
  const auto take = [&inbox](const Report& report) { inbox.push_back(report); };
  if (reports_.Consume(take)) doorbell_.Ring();
}

void IoThread::Run() {
  prctl(PR_SET_TIMERSLACK, kTimerSlackNanos);
  AllocatorGauge::Reporter memory(env_.gauge);
  bool polled = false;
  while (true) {
    doorbell_.BeginWork();
    if (stops_) return;
    // The engine wakes this thread when it has made room for the reports that are left.
    const bool backed_up = !PublishReports();
    ObeyOrders();
    if (!backed_up && (loop_.ready_count() > 0 || PauseNanos() < kPauseNanosMin)) ReadSome(polled);
    memory.Report();
    const bool idle = !PublishReports() || loop_.ready_count() == 0;
    const int64_t pause_ns = idle ? PauseNanos() : 0;
    const bool pauses = pause_ns >= kPauseNanosMin;
    if (pauses) doorbell_.Pause(pause_ns);
    polled = idle && !pauses && doorbell_.EndWork();
    if (polled) loop_.poller().Wait();
  }
}

int64_t IoThread::PauseNanos() {
  const PollPacer& pacer = loop_.home().pacer;
  if (pacer.interval_ns() == 0 || !env_.settings.may_pause()) return 0;
  return pacer.next_poll_ns() - env_.clock.MonotonicNanos();
}

void IoThread::ReadSome(bool polled) {
  if (!polled) loop_.poller().Poll();
  if (loop_.ready_count() > 0) loop_.home().pacer.OnPoll(env_.clock.MonotonicNanos());
  for (size_t reads = 0; reads < kReadsAtOnceMax && loop_.ReadNext();) ++reads;
}

bool IoThread::PublishReports() {
  std::deque<Report>& reports = loop_.reports();
  if (!reports.empty()) reports_.Publish(reports);
  bool& wakes_engine = loop_.home().wakes_engine;
  if (wakes_engine || !reports.empty()) env_.wake_engine();
  // The awaited report may be among those that did not fit.
  if (reports.empty()) wakes_engine = false;
  return reports.empty();
}

void IoThread::ObeyOrders() {
  if (orders_.Consume([this](const Order& order) { loop_.Give(order); })) env_.wake_engine();
}

}  // namespace slotmesh::node
