#include "node/process/crash_report.h"

#include <execinfo.h>
#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <syslog.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdarg>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <utility>

#include "absl/debugging/internal/demangle.h"
#include "node/commands/server/server.h"
#include "node/process/datagram.h"
#include "node/process/mapped_files.h"
#include "node/process/signal_context.h"
#include "node/registry/argument_notation.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr int kFatal[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT};
constexpr size_t kStackBytes = 128 << 10;
constexpr int kFramesMax = 100;
constexpr int kFunctionNameBytes = 768;
constexpr size_t kArgumentsShown = 16;
constexpr size_t kArgumentBytesShown = 128;
constexpr char kEnd[] =
    "\n=== SLOTMESH BUG REPORT END. Make sure to include from START to END. ===";

// The one there is, for the handler.
std::atomic<const CrashReport*> the_report = nullptr;
// A report is being written: what happens meanwhile is not worth another,
std::atomic<bool> reporting = false;
// but for what modules do in it.
std::atomic<bool> asking_modules = false;
// What the process dies of; 0: it does not.
std::atomic<int> fatal_signal = 0;
// Fail's, until it is reported.
std::atomic<const char*> failure = nullptr;

void UseDefault(int signal) {
  struct sigaction action = {};
  action.sa_handler = SIG_DFL;
  sigaction(signal, &action, nullptr);
}

// Linux discards a signal with the default action that process 1 of a container sends to itself.
// The exit code is then the one that a shell reports for the signal.
[[noreturn]] void DieOf(int signal) {
  constexpr int kSignalledExitCodes = 128;
  UseDefault(signal);
  raise(signal);
  _exit(kSignalledExitCodes + signal);
}

bool HasToken(const std::vector<Argument>& arguments, std::string_view word) {
  return std::any_of(arguments.begin(), arguments.end(), [word](const Argument& one) {
    return (!word.empty() && EqualsIgnoreCase(one.token, word)) || HasToken(one.arguments, word);
  });
}

// True if the request's word names its command, or is a keyword that its module has declared. The
// keywords of the server's own commands are not parsed here, because that would allocate.
bool IsSyntax(const RunningCommand& running, size_t index) {
  if (index == 0 || running.context == nullptr) return index == 0;
  const Command& command = running.context->command();
  const std::vector<Argument>* arguments = command.spec().argument_tree;
  return (index == 1 && command.parent() != nullptr) ||
         (arguments != nullptr && HasToken(*arguments, running.args[index]));
}

// The kernel gives an alarm to another thread while the engine's thread blocks signals, as it does
// to start a thread. Returns false if this thread is to report. A process may send only negative
// signal codes.
bool PassAlarmToEngine(siginfo_t info) {
  if (gettid() == getpid() || info.si_code == SI_TKILL) return false;
  info.si_code = info.si_code == SI_KERNEL ? SI_TIMER : SI_QUEUE;
  return syscall(SYS_rt_tgsigqueueinfo, getpid(), getpid(), SIGALRM, &info) == 0;
}

// absl::Symbolize has the same demangler, which is safe in a signal handler. But it gives no
// offsets, and reopens the program's file, which an upgrade may have replaced.
std::array<char, kFunctionNameBytes> Demangled(const char* name) {
  std::array<char, kFunctionNameBytes> text;
  if (!absl::debugging_internal::Demangle(name, text.data(), kFunctionNameBytes))
    std::snprintf(text.data(), text.size(), "%s", name);
  return text;
}

}  // namespace

// Lines on a descriptor, without the allocator and stdio's locks.
class CrashReport::Text {
 public:
  Text(const std::string& path, const Config& config) : config_(config) {
    if (!path.empty())
      opened_ = open(path.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0644);
  }
  ~Text() {
    if (opened_ >= 0) close(opened_);
  }
  Text(const Text&) = delete;
  Text& operator=(const Text&) = delete;

  void Line(const char* format, ...) __attribute__((format(printf, 2, 3))) {
    va_list values;
    va_start(values, format);
    const int length = std::vsnprintf(line_.data(), line_.size() - 1, format, values);
    va_end(values);
    const size_t size =
        std::clamp<size_t>(static_cast<size_t>(std::max(length, 0)), 0, line_.size() - 2);
    if (config_.syslog_enabled) TellSyslog();
    line_[size] = '\n';
    const int descriptor = opened_ >= 0 ? opened_ : STDOUT_FILENO;
    size_t done = 0;
    while (done <= size) {
      const ssize_t written = write(descriptor, line_.data() + done, size + 1 - done);
      if (written <= 0) return;
      done += static_cast<size_t>(written);
    }
  }

 private:
  // syslog() may wait for what the signal has interrupted.
  void TellSyslog() const {
    std::array<char, 1200> message;
    const int length =
        std::snprintf(message.data(), message.size(), "<%d>%.*s[%d]: %s",
                      static_cast<int>(config_.syslog_facility << 3) | LOG_WARNING, kIdentMax,
                      config_.syslog_ident.c_str(), static_cast<int>(getpid()), line_.data());
    (void)SendDatagram(_PATH_LOG, {message.data(), static_cast<size_t>(length)});
  }

  static constexpr int kIdentMax = 100;

  const Config& config_;
  int opened_ = -1;
  std::array<char, 1024> line_;
};

CrashReport::Text CrashReport::Open() const { return {log_path_, config_}; }

CrashReport::CrashReport(const Config& config, std::string version)
    : config_(config),
      version_(std::move(version)),
      log_path_(config.logfile.empty() ? "" : std::filesystem::absolute(config.logfile).string()),
      stack_(std::make_unique<char[]>(kStackBytes)) {
  the_report = this;
  // The first call loads a library.
  void* frame[1];
  (void)backtrace(frame, 1);
  stack_t own = {};
  own.ss_sp = stack_.get();
  own.ss_size = kStackBytes;
  sigaltstack(&own, nullptr);
  UseReport(SIGALRM);
}

CrashReport::~CrashReport() {
  SetEnabled(false);
  UseDefault(SIGALRM);
  the_report = nullptr;
  stack_t none = {};
  none.ss_flags = SS_DISABLE;
  sigaltstack(&none, nullptr);
}

void CrashReport::SetEnabled(bool enabled) {
  if (std::exchange(enabled_, enabled) == enabled) return;
  for (const int signal : kFatal) {
    if (enabled) {
      UseReport(signal);
    } else {
      UseDefault(signal);
    }
  }
}

void CrashReport::UseReport(int signal) {
  struct sigaction action = {};
  action.sa_sigaction = &CrashReport::Handle;
  // What a module does within a report may raise the same signal again.
  action.sa_flags = SA_SIGINFO | SA_ONSTACK | SA_RESTART | SA_NODEFER;
  sigaction(signal, &action, nullptr);
}

void CrashReport::Watch(int64_t millis) {
  // The timer may be a module's.
  if (millis == 0 && !watching_) return;
  watching_ = millis != 0;
  itimerval timer = {};
  timer.it_value = {.tv_sec = millis / 1000, .tv_usec = millis % 1000 * 1000};
  setitimer(ITIMER_REAL, &timer, nullptr);
}

void CrashReport::Handle(int signal, siginfo_t* info, void* context) {
  if (signal == SIGALRM && !reporting && PassAlarmToEngine(*info)) return;
  const CrashReport* report = the_report.load();
  const bool again = reporting.exchange(true);
  if (signal != SIGALRM) {
    int none = 0;
    fatal_signal.compare_exchange_strong(none, signal);
  }
  if (report != nullptr && !again) report->Report(signal, *info, context);
  if (report != nullptr && again && asking_modules.exchange(false)) {
    report->ReportWithin(signal, *info, context);
  } else if (signal == SIGALRM) {
    if (!again) reporting = false;
    return;
  }
  DieOf(fatal_signal);
}

void CrashReport::Fail(const char* text) const {
  if (enabled_) {
    failure = text;
  } else {
    Open().Line("=== ASSERTION FAILED ===\n==> %s", text);
  }
  std::abort();
}

void CrashReport::Report(int signal, const siginfo_t& info, const void* context) const {
  Text text = Open();
  const bool dies = signal != SIGALRM;
  if (dies) text.Line("\n=== SLOTMESH BUG REPORT START: Cut & paste starting from here ===");
  WriteFailure(text, "");
  WriteCause(text, signal, info, context);
  WriteStack(text);
  WriteRegisters(text, context);
  if (engine_ != nullptr) {
    WriteServer(text);
    WriteCommand(text);
  }
  if (!dies) return;
  if (modules_ != nullptr) WriteModules(text);
  text.Line(kEnd);
}

void CrashReport::ReportWithin(int signal, const siginfo_t& info, const void* context) const {
  Text text = Open();
  if (signal == SIGALRM) {
    text.Line("A module has not said what it knows of the crash within %u seconds.",
              kModulesSeconds);
  } else {
    text.Line(
        "\nCrashed running signal handler. Providing reduced version of recursive crash "
        "report");
    WriteFailure(text, "RECURSIVE ");
    WriteCause(text, signal, info, context);
    WriteStack(text);
  }
  text.Line(kEnd);
}

void CrashReport::WriteFailure(Text& text, const char* which) {
  const char* what = failure.exchange(nullptr);
  if (what != nullptr) text.Line("=== %sASSERTION FAILED ===\n==> %s", which, what);
}

void CrashReport::WriteCause(Text& text, int signal, const siginfo_t& info,
                             const void* context) const {
  const bool late = signal == SIGALRM && (info.si_code == SI_KERNEL || info.si_code == SI_TIMER);
  if (signal == SIGALRM) {
    text.Line(late ? "\n--- WATCHDOG TIMER EXPIRED ---" : "Received SIGALRM");
  } else {
    const uintptr_t at = InstructionAddress(context);
    text.Line("slotmesh %s crashed by signal: %d, si_code: %d", version_.c_str(), signal,
              info.si_code);
    text.Line("Crashed running the instruction at: 0x%llx", static_cast<unsigned long long>(at));
    MappedPlace place;
    // A module's, say.
    if (!symbols_.Contains(at) && FindMappedFile(at, &place)) {
      text.Line("which is in %s", place.path.data());
    }
  }
  if (info.si_code <= 0 && !late) {
    text.Line("Sent by PID: %d, UID: %d", static_cast<int>(info.si_pid),
              static_cast<int>(info.si_uid));
  } else if (!late) {
    text.Line("Accessing address: %p", info.si_addr);
  }
  char thread[17] = {};
  prctl(PR_GET_NAME, thread);
  text.Line("pid: %d, thread: %s", static_cast<int>(getpid()), thread);
}

void CrashReport::WriteStack(Text& text) const {
  text.Line("\n------ STACK TRACE ------");
  void* frames[kFramesMax];
  const int count = backtrace(frames, kFramesMax);
  for (int i = 0; i < count; ++i) {
    const auto address = reinterpret_cast<uintptr_t>(frames[i]);
    const ElfSymbols::Place place = symbols_.Find(address);
    if (place.name != nullptr) {
      text.Line("#%-2d slotmesh-node+0x%llx %s+%llu", i,
                static_cast<unsigned long long>(symbols_.InFile(address)),
                Demangled(place.name).data(), static_cast<unsigned long long>(place.offset));
    } else if (symbols_.Contains(address)) {
      text.Line("#%-2d slotmesh-node+0x%llx", i,
                static_cast<unsigned long long>(symbols_.InFile(address)));
    } else {
      WriteForeignFrame(text, i, address);
    }
  }
  text.Line("------ STACK TRACE DONE ------");
}

void CrashReport::WriteForeignFrame(Text& text, int number, uintptr_t address) const {
  MappedPlace place;
  if (!FindMappedFile(address, &place)) {
    return text.Line("#%-2d 0x%llx", number, static_cast<unsigned long long>(address));
  }
  const ElfSymbols symbols(place, address);
  const ElfSymbols::Place function = symbols.Find(address);
  if (function.name == nullptr) {
    return text.Line("#%-2d %s+0x%llx", number, place.path.data(),
                     static_cast<unsigned long long>(place.offset));
  }
  text.Line("#%-2d %s+0x%llx %s+%llu", number, place.path.data(),
            static_cast<unsigned long long>(symbols.InFile(address)),
            Demangled(function.name).data(), static_cast<unsigned long long>(function.offset));
}

void CrashReport::WriteRegisters(Text& text, const void* context) const {
  text.Line("\n------ REGISTERS ------");
  ForEachRegister(context, [&text](const char* name, uint64_t value) {
    text.Line("%s:%016llx", name, static_cast<unsigned long long>(value));
  });
}

void CrashReport::WriteServer(Text& text) const {
  text.Line("\n------ SERVER ------");
  text.Line("mode: %s, %s", engine_->role->in_cluster() ? "cluster" : "standalone",
            engine_->replication.is_replica ? "replica" : "primary");
  text.Line("keys: %llu, used_memory: %llu, commands: %llu, loading: %d",
            static_cast<unsigned long long>(engine_->keyspace.size()),
            static_cast<unsigned long long>(engine_->used_memory_bytes),
            static_cast<unsigned long long>(engine_->stats.commands_processed),
            engine_->loading.active ? 1 : 0);
}

void CrashReport::WriteCommand(Text& text) const {
  const RunningCommand& running = engine_->running;
  text.Line("\n------ CURRENT COMMAND ------");
  if (running.client == nullptr || running.args.empty()) return text.Line("none");
  text.Line("client: id=%llu addr=%s db=%d", static_cast<unsigned long long>(running.client->id()),
            running.client->address.c_str(), running.client->database);
  text.Line("argc: %zu", running.args.size());
  for (size_t i = 0; i < std::min(running.args.size(), kArgumentsShown); ++i) {
    const std::string_view word = running.args[i];
    if (config_.hide_user_data_from_log && !IsSyntax(running, i)) {
      text.Line("argv[%zu]: %zu bytes, redacted (hide-user-data-from-log)", i, word.size());
      continue;
    }
    char shown[kArgumentBytesShown];
    const size_t size = std::min(word.size(), kArgumentBytesShown);
    std::transform(word.begin(), word.begin() + static_cast<ptrdiff_t>(size), shown,
                   [](char c) { return c >= ' ' && c <= '~' ? c : '.'; });
    text.Line("argv[%zu]: %zu bytes: %.*s", i, word.size(), static_cast<int>(size), shown);
  }
}

void CrashReport::WriteModules(Text& text) const {
  asking_modules = true;
  alarm(kModulesSeconds);
  bool first = true;
  modules_->DescribeForCrash([&](std::string_view line) {
    if (std::exchange(first, false)) text.Line("\n------ MODULES ------");
    text.Line("%.*s", static_cast<int>(line.size()), line.data());
  });
  alarm(0);
  asking_modules = false;
}

}  // namespace slotmesh::node
