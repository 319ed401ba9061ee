#include "admin/session/quit_key.h"

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <initializer_list>

namespace slotmesh::admin {
namespace {

// No signal announces that a shell has brought a running program to the foreground.
constexpr int kForegroundPollMs = 200;
constexpr int kSignalledExitCodes = 128;

sigset_t SignalSet(std::initializer_list<int> numbers) {
  sigset_t set;
  sigemptyset(&set);
  for (const int number : numbers) sigaddset(&set, number);
  return set;
}

bool IsInForeground() { return tcgetpgrp(STDIN_FILENO) == getpgrp(); }

}  // namespace

QuitKey::~QuitKey() {
  if (thread_.joinable()) {
    eventfd_write(stop_, 1);
    thread_.join();
  }
  RestoreTerminal();
  for (const int descriptor : {signals_, stop_}) {
    if (descriptor >= 0) close(descriptor);
  }
}

void QuitKey::Start() {
  if (thread_.joinable() || isatty(STDIN_FILENO) == 0 || isatty(STDOUT_FILENO) == 0) return;
  const sigset_t signals = SignalSet({SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGTSTP});
  signals_ = signalfd(-1, &signals, SFD_CLOEXEC | SFD_NONBLOCK);
  stop_ = eventfd(0, EFD_CLOEXEC);
  if (signals_ < 0 || stop_ < 0) return;
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  thread_ = std::thread([this] { Listen(); });
}

void QuitKey::Listen() {
  for (;;) {
    TakeTerminal();
    std::array events = {pollfd{stop_, POLLIN}, pollfd{signals_, POLLIN},
                         pollfd{original_ ? STDIN_FILENO : -1, POLLIN}};
    poll(events.data(), events.size(), kForegroundPollMs);
    const auto& [stopped, signalled, typed] = events;
    if (stopped.revents != 0) return;
    char key = 0;
    if (signalled.revents != 0) {
      DeliverSignal();
    } else if (typed.revents != 0 && read(STDIN_FILENO, &key, 1) == 1 && key == 'q') {
      RestoreTerminal();
      _exit(0);
    }
  }
}

void QuitKey::TakeTerminal() {
  // The terminal has hung up, or a shell has taken it back and set its own mode.
  if (!IsInForeground()) return original_.reset();
  termios mode{};
  if (original_ || tcgetattr(STDIN_FILENO, &mode) != 0) return;
  original_ = mode;
  mode.c_lflag &= ~(ICANON | ECHO);
  mode.c_cc[VMIN] = mode.c_cc[VTIME] = 0;  // A read never blocks.
  tcsetattr(STDIN_FILENO, TCSANOW, &mode);
}

void QuitKey::RestoreTerminal() {
  if (original_ && IsInForeground()) tcsetattr(STDIN_FILENO, TCSANOW, &*original_);
  original_.reset();
}

// Returns if the signal is ignored, or when the suspended program resumes.
void QuitKey::DeliverSignal() {
  signalfd_siginfo info{};
  if (read(signals_, &info, sizeof(info)) <= 0) return;
  RestoreTerminal();
  const int number = static_cast<int>(info.ssi_signo);
  // Linux would discard the signal for process 1 of a container.
  if (getpid() == 1 && number != SIGTSTP) _exit(kSignalledExitCodes + number);
  const sigset_t one = SignalSet({number});
  pthread_sigmask(SIG_UNBLOCK, &one, nullptr);
  raise(number);
  pthread_sigmask(SIG_BLOCK, &one, nullptr);
}

}  // namespace slotmesh::admin
