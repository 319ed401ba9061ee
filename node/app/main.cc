// slotmesh-node: one node, alone or in a cluster. See docs/README.md and --help.
#include <fcntl.h>
#include <openssl/crypto.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <iostream>
#include <iterator>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "absl/synchronization/mutex.h"
#include "node/app/config_check.h"
#include "node/app/node.h"
#include "node/cluster/driver/node_directory.h"
#include "node/cluster/shared/config_follower.h"
#include "node/config/config_store.h"
#include "node/extensions/families.h"
#include "node/persist/check_tools.h"
#include "node/process/crash_report.h"
#include "node/process/file_log.h"
#include "node/process/open_files.h"
#include "node/process/own_command.h"
#include "node/process/pid_file.h"
#include "node/process/process_title.h"
#include "node/process/stop_signals.h"
#include "node/process/supervisor.h"
#include "node/process/temporary_files.h"
#include "node/process/version.h"
#include "node/process/version_line.h"
#include "node/stats/memory.h"
#include "slots/base/strings.h"
#include "slots/base/system_clock.h"

// Read by jemalloc when the process starts. Huge pages spare millions of small values most of their
// page faults, and the processor most of its look-ups of addresses. One background thread is enough
// to return pages to the kernel, because few threads free much memory.
extern "C" __attribute__((visibility("default"))) const char* malloc_conf;
const char* malloc_conf = "thp:always,max_background_threads:1";

namespace slotmesh::node {
namespace {

constexpr char kUsage[] =
    "Usage: slotmesh-node [/path/to/redis.conf] [--directive value ...] [-]\n"
    "       slotmesh-node --check-config /path/to/redis.conf [--directive value ...]\n"
    "       slotmesh-node --version | --help\n"
    "\n"
    "Runs one node. A configuration file and arguments are read as Redis reads them;\n"
    "'-' reads further lines from standard input. --check-config reports what would keep\n"
    "the node from starting, changes nothing, and exits with 0 or 1.\n"
    "\n"
    "Examples:\n"
    "  slotmesh-node                          a single node on port 6379\n"
    "  slotmesh-node --port 7777              the same on another port\n"
    "  slotmesh-node /etc/redis.conf --loglevel verbose\n"
    "  slotmesh-node --port 7000 --cluster-enabled yes --dir /var/lib/slotmesh/7000\n"
    "  slotmesh-node --port 7009 --arbiter    a member that votes and holds no data\n"
    "\n"
    "Clusters are formed and changed with the slotmesh command: see slotmesh --help.\n";

std::string ReadStdin() {
  return {std::istreambuf_iterator<char>(std::cin), std::istreambuf_iterator<char>()};
}

void Daemonize() {
  if (fork() != 0) _exit(0);
  setsid();
  const int null = open("/dev/null", O_RDWR | O_CLOEXEC);
  if (null < 0) return;
  dup2(null, STDIN_FILENO);
  dup2(null, STDOUT_FILENO);
  dup2(null, STDERR_FILENO);
}

std::string PidPath(const Config& config, bool daemon) {
  if (!config.pidfile.empty()) return config.pidfile;
  return daemon ? "/var/run/slotmesh.pid" : "";
}

absl::StatusOr<std::unique_ptr<FileLog>> OpenLog(const Config& config) {
  absl::StatusOr<std::unique_ptr<FileLog>> log = FileLog::Open(config.logfile);
  if (!log.ok()) return log;
  if (config.syslog_enabled) {
    (*log)->UseSyslog(config.syslog_ident, static_cast<int>(config.syslog_facility));
  }
  (*log)->SetRole(!config.replicaof_host.empty());
  return log;
}

void LogStart(Log& log, const Config& config) {
  log.Notice("oO0OoO0OoO0Oo slotmesh is starting oO0OoO0OoO0Oo");
  log.Notice(StrCat("slotmesh version=", kVersion, ", bits=64, pid=", getpid(), ", just started"));
  const char* mode = config.cluster_enabled ? "cluster" : "standalone";
  if (config.always_show_logo) {
    std::printf("\n  slotmesh %s\n  Running in %s mode\n  Port: %d\n  PID: %d\n\n",
                std::string(kVersion).c_str(), mode, static_cast<int>(config.first_port()),
                getpid());
    std::fflush(stdout);
  } else {
    log.Notice(StrCat("Running mode=", std::string(mode), ", port=", config.first_port(), "."));
  }
}

// The exit code, where no node is asked for.
std::optional<int> RunWithoutNode(const std::string& called_as,
                                  const std::vector<std::string>& args) {
  if (const CheckTool tool = CheckToolNamed(called_as); tool != CheckTool::kNone) {
    return RunCheckTool(tool, called_as, args,
                        {.types = {.extension_types = &AllExtensionTypes()},
                         .now = SystemClock().WallMicros() / 1000,
                         .print = [](const std::string& text) { std::fputs(text.c_str(), stdout); },
                         .read_line =
                             [] {
                               std::string line;
                               std::getline(std::cin, line);
                               return line;
                             }});
  }
  if (args.size() == 1 && (args[0] == "--version" || args[0] == "-v")) {
    std::puts(VersionLine(called_as).c_str());
    return 0;
  }
  if (args.size() == 1 && (args[0] == "--help" || args[0] == "-h")) {
    std::fputs(kUsage, stdout);
    return 0;
  }
  return std::nullopt;
}

// Now, and whenever they change.
void FollowSettings(ConfigStore& settings, FileLog& log, CrashReport& crash_report) {
  const auto follow = [&log, &crash_report](const Config& config) {
    log.set_threshold(static_cast<Log::Severity>(config.loglevel));
    log.SetFormat(config.log_format, config.log_timestamp_format);
    crash_report.SetEnabled(config.crash_log_enabled);
    return absl::OkStatus();
  };
  (void)follow(settings.config());
  settings.OnChange({"loglevel", "log-format", "log-timestamp-format", "crash-log-enabled"},
                    follow);
}

// How long the engine may take for a turn. Less than two of its timer's would be too much to ask.
int64_t WatchdogMillis(const Config& config) {
  if (config.watchdog_period == 0) return 0;
  return std::max(config.watchdog_period, 2 * 1000 / config.hz);
}

std::function<void(absl::Span<unsigned char>)> SecretBytes(std::random_device& entropy) {
  return [&entropy](absl::Span<unsigned char> bytes) {
    for (unsigned char& byte : bytes) byte = static_cast<unsigned char>(entropy());
  };
}

// In ps and top.
void ShowTitle(ConfigStore& settings, ProcessTitle& title, const std::string& called_as) {
  if (!settings.config().set_proc_title) return;
  title.Set(TitleOf(settings.config(), called_as, settings.file()));
  settings.OnChange({"proc-title-template"}, [&, called_as](const Config& changed) {
    title.Set(TitleOf(changed, called_as, settings.file()));
    return absl::OkStatus();
  });
}

// A crash meanwhile tells what the node was doing.
int RunReported(Node& node, CrashReport& crash_report) {
  crash_report.set_engine(&node.engine());
  crash_report.set_modules(&node.modules());
  const int code = node.Run();
  crash_report.Watch(0);
  crash_report.set_engine(nullptr);
  crash_report.set_modules(nullptr);
  return code;
}

// The exit code of a start that comes to nothing before there is a log.
int Refuse(std::string_view reason) {
  std::fprintf(stderr, "%s\n", std::string(reason).c_str());
  return 1;
}

// Returns the exit code if the process cannot be replaced.
int StartAgain(const OwnCommand& command, Log& log) {
  log.Notice("Starting again.");
  AvoidHugePages(false);  // The new program inherits the setting, and decides again.
  log.Warning("Cannot start again: " + command.Execute());
  return 1;
}

// Reads the settings, and enters the directory that they name.
absl::Status LoadSettings(const std::vector<std::string>& args, ConfigStore& settings) {
  absl::Status loaded = settings.LoadArguments(args);
  const std::string& dir = settings.config().dir;
  if (!loaded.ok() || chdir(dir.c_str()) == 0) return loaded;
  return absl::NotFoundError(
      StrCat("Can't chdir to '", dir, "': the directory must exist and be accessible"));
}

class WarningsToStderr : public Log {
 public:
  void Write(Severity severity, std::string_view line) override {
    if (severity == Severity::kWarning) std::cerr << "Warning: " << line << "\n";
  }
};

int CheckConfig(const std::vector<std::string>& args) {
  if (args.empty()) return Refuse(kUsage);
  ConfigStore settings{std::string(kVersion), &ReadStdin};
  absl::Status status = LoadSettings(args, settings);
  if (status.ok()) status = CheckPaths(settings.config());
  if (status.ok()) status = CheckRepetitions(settings.config());
  if (!status.ok()) return Refuse(ToStd(status.message()));
  WarningsToStderr log;
  SystemClock clock;
  Supervisor supervisor(settings.config().supervised);
  std::random_device entropy;
  status = Node::Check({.settings = settings,
                        .log = log,
                        .clock = clock,
                        .supervisor = supervisor,
                        .seed = entropy(),
                        .secret_bytes = SecretBytes(entropy),
                        .fail = [](const char* text) { _exit(Refuse(text)); },
                        .on_role = [](bool) {}});
  if (!status.ok()) return Refuse(ToStd(status.message()));
  std::puts("The configuration is valid.");
  return 0;
}

int Main(int argc, char** argv) {
  const std::string called_as = argv[0];
  const std::vector<std::string> args(argv + 1, argv + argc);
  if (const std::optional<int> code = RunWithoutNode(called_as, args)) return *code;
  // Debian builds Abseil with deadlock detection, which slows every lock of gRPC and of the bus.
  absl::SetMutexDeadlockDetectionMode(absl::OnDeadlockCycle::kIgnore);
  // Threads of gRPC and of modules may still use OpenSSL while the process exits.
  OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, nullptr);
  if (!args.empty() && args[0] == kCheckConfigFlag)
    return CheckConfig({args.begin() + 1, args.end()});
  ProcessTitle title(argc, argv, environ);
  const OwnCommand command(called_as, args);
  ConfigStore settings{std::string(kVersion), &ReadStdin};
  const absl::Status loaded = LoadSettings(args, settings);
  if (!loaded.ok()) return Refuse(ToStd(loaded.message()));
  const Config& config = settings.config();
  if (config.cluster_enabled)
    PreloadSettings(*NodeDirectory::PeekAtConfig(config.cluster_config_file), settings);
  Supervisor supervisor(config.supervised);
  const bool daemon = config.daemonize && !supervisor.present();
  // A daemon has no standard error on which it could report that the log cannot be opened.
  absl::StatusOr<std::unique_ptr<FileLog>> log = OpenLog(config);
  if (!log.ok()) return Refuse(ToStd(log.status().message()));
  if (daemon) Daemonize();
  if (config.disable_thp) AvoidHugePages(true);
  StopSignals::Block();
  FileLog& file_log = **log;
  CrashReport crash_report(config, std::string(kVersion));
  FollowSettings(settings, file_log, crash_report);
  LogStart(file_log, config);
  supervisor.Begin(file_log);
  ShowTitle(settings, title, called_as);
  FitClientsToOpenFiles(settings, file_log);

  SystemClock clock;
  std::random_device entropy;
  const uint64_t seed = (uint64_t{entropy()} << 32) | entropy();
  absl::StatusOr<std::unique_ptr<Node>> node =
      Node::Create({.settings = settings,
                    .log = file_log,
                    .clock = clock,
                    .supervisor = supervisor,
                    .seed = seed,
                    .executable = command.executable(),
                    .secret_bytes = SecretBytes(entropy),
                    .fail = [&crash_report](const char* text) { crash_report.Fail(text); },
                    .on_role = [&file_log](bool is_replica) { file_log.SetRole(is_replica); },
                    .on_tick = [&] { crash_report.Watch(WatchdogMillis(config)); },
                    .check_restart = [&command] { return command.Check(); }});
  int code = 1;
  if (node.ok()) {
    // A second start that finds the port in use must not overwrite the first one's file.
    const PidFile pid_file(PidPath(config, daemon), file_log);
    const TemporaryFiles temporary_files(config.dbfilename, file_log);
    code = RunReported(**node, crash_report);
    const bool again = (*node)->wants_restart();
    node->reset();
    if (again) code = StartAgain(command, file_log);
  } else {
    file_log.Warning(ToStd(node.status().message()));
  }
  std::exit(code);  // A return would destroy the log and the settings, which modules' threads use.
}

}  // namespace
}  // namespace slotmesh::node

int main(int argc, char** argv) { return slotmesh::node::Main(argc, argv); }
