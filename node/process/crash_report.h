// What a node says of itself when it dies of a signal: the stack, the registers, what it was doing
// for whom; SIGALRM makes it say where it is and go on, and so does a thread that does not turn up
// in time. Written into the log's file, or on standard output, and to the system's log if the log
// is; after which the signal takes its usual course (a core file, where the system makes them).
//
// Last, modules are asked what they know of it: their code runs then, in a process that is broken.
// Should it crash too, or not end within kModulesSeconds, that is said and all is over.
//
// One per process: what a handler of signals needs can only be static. Engine thread. Borrows the
// configuration, which outlives it. While hide-user-data-from-log is set nothing of a command but
// its name is shown.
#ifndef SLOTMESH_NODE_PROCESS_CRASH_REPORT_H_
#define SLOTMESH_NODE_PROCESS_CRASH_REPORT_H_

#include <csignal>
#include <cstdint>
#include <memory>
#include <string>

#include "node/config/config.h"
#include "node/engine/engine.h"
#include "node/process/elf_symbols.h"

namespace slotmesh::node {

class ModulesReport;

class CrashReport {
 public:
  static constexpr unsigned kModulesSeconds = 5;

  CrashReport(const Config& config, std::string version);
  ~CrashReport();
  CrashReport(const CrashReport&) = delete;
  CrashReport& operator=(const CrashReport&) = delete;

  // crash-log-enabled.
  void SetEnabled(bool enabled);
  // Unless the process's first thread calls this again within so many milliseconds, it is reported
  // where it is. 0: no more.
  void Watch(int64_t millis);
  // Null once they go away.
  void set_engine(const Engine* engine) { engine_ = engine; }
  void set_modules(const ModulesReport* modules) { modules_ = modules; }
  // Ends the process; the report gives `text` as the cause. From any thread.
  [[noreturn]] void Fail(const char* text) const;

 private:
  class Text;

  Text Open() const;
  static void UseReport(int signal);
  static void Handle(int signal, siginfo_t* info, void* context);
  void Report(int signal, const siginfo_t& info, const void* context) const;
  // What modules were asked for ended in another signal.
  void ReportWithin(int signal, const siginfo_t& info, const void* context) const;
  // What Fail was given, if it was called.
  static void WriteFailure(Text& text, const char* which);
  void WriteCause(Text& text, int signal, const siginfo_t& info, const void* context) const;
  void WriteStack(Text& text) const;
  // Of a library, a module's maybe.
  void WriteForeignFrame(Text& text, int number, uintptr_t address) const;
  void WriteRegisters(Text& text, const void* context) const;
  void WriteServer(Text& text) const;
  void WriteCommand(Text& text) const;
  void WriteModules(Text& text) const;

  const Config& config_;
  const std::string version_;
  const std::string log_path_;
  const ElfSymbols symbols_;
  const Engine* engine_ = nullptr;
  const ModulesReport* modules_ = nullptr;
  std::unique_ptr<char[]> stack_;  // For a handler whose thread has none left.
  bool enabled_ = false;
  bool watching_ = false;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PROCESS_CRASH_REPORT_H_
