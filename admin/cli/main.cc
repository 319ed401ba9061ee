// The `slotmesh` program: the real environment for the command line.
#include <openssl/evp.h>
#include <openssl/rand.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <iostream>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>
#include <tuple>
#include <vector>

#include "absl/time/clock.h"
#include "admin/cli/cli.h"
#include "admin/cli/commands.h"
#include "admin/session/quit_key.h"
#include "node/cluster/driver/resolver.h"
#include "node/persist/check_tools.h"
#include "slots/base/check.h"

namespace slotmesh::admin {
namespace {

void Print(FILE* stream, const std::string& text) {
  fwrite(text.data(), 1, text.size(), stream);
  fflush(stream);
}

std::string ReadLine() {
  std::string line;
  std::getline(std::cin, line);
  return line;
}

// OpenSSL also restores the terminal if a signal ends the input.
std::string ReadHiddenLine() {
  if (isatty(STDIN_FILENO) == 0) return ReadLine();
  constexpr int kLineBytesMax = 1023;
  std::array<char, kLineBytesMax + 1> line{};
  return EVP_read_pw_string(line.data(), kLineBytesMax, "", /*verify=*/0) == 0 ? line.data() : "";
}

winsize TerminalSize() {
  winsize size{};
  const bool known = ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0;
  return known ? size : winsize{.ws_row = 0, .ws_col = 80, .ws_xpixel = 0, .ws_ypixel = 0};
}

// REQUIRES: the signal is not blocked, and has no handler.
[[noreturn]] void DieOf(int number) {
  raise(number);
  // Linux discards the signal if this is process 1 of a container.
  constexpr int kSignalledExitCodes = 128;
  _exit(kSignalledExitCodes + number);
}

// Uses a handler, because gRPC's threads already run and do not block these signals.
void ExplainInterrupts() {
  struct sigaction explain {};
  explain.sa_flags = SA_RESETHAND | SA_NODEFER;
  explain.sa_handler = [](int number) {
    constexpr std::string_view kText =
        "\nslotmesh: interrupted. The finished steps stay in effect. A running move is cancelled,\n"
        "which loses no key. slotmesh status shows the result.\n";
    std::ignore = write(STDERR_FILENO, kText.data(), kText.size());
    DieOf(number);
  };
  for (const int number : {SIGINT, SIGTERM}) {
    struct sigaction before {};
    sigaction(number, nullptr, &before);
    if (before.sa_handler == SIG_DFL) sigaction(number, &explain, nullptr);
  }
}

// Becomes true at the first SIGINT or SIGTERM from now on. The next one ends the process, even
// while all other threads wait for a server. Threads that begin later do not get these signals.
std::shared_ptr<const std::atomic<bool>> ListenForInterrupts() {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGINT);
  sigaddset(&signals, SIGTERM);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  auto interrupted = std::make_shared<std::atomic<bool>>(false);
  std::thread([interrupted, signals] {
    int first = 0;
    sigwait(&signals, &first);
    *interrupted = true;
    // A shell script starts its background commands with SIGINT ignored.
    signal(SIGINT, SIG_DFL);
    int second = 0;
    sigwait(&signals, &second);
    pthread_sigmask(SIG_UNBLOCK, &signals, nullptr);
    DieOf(second);
  }).detach();
  return interrupted;
}

// For a command that asks again and again: signals act as usual until it asks first. Thread-safe.
std::function<bool()> Interrupted() {
  struct Listener {
    std::once_flag started;
    std::shared_ptr<const std::atomic<bool>> interrupted;
  };
  return [listener = std::make_shared<Listener>()] {
    std::call_once(listener->started, [&] { listener->interrupted = ListenForInterrupts(); });
    return listener->interrupted->load();
  };
}

std::vector<std::string> Resolve(const std::string& host) {
  return node::LookUpHost(host).value_or(std::vector<std::string>());
}

CliEnvironment MakeEnvironment() {
  std::error_code ignored;
  return {.out = [](const std::string& text) { Print(stdout, text); },
          .err = [](const std::string& text) { Print(stderr, text); },
          .read_line = ReadLine,
          .read_hidden_line = ReadHiddenLine,
          .in_terminal = isatty(STDIN_FILENO) != 0,
          .out_terminal = isatty(STDOUT_FILENO) != 0,
          // An interactive shell gives each typed command its own process group.
          .in_script = getpgrp() != getpid(),
          .width = TerminalSize().ws_col,
          .height = TerminalSize().ws_row,
          .now = [] { return absl::Now(); },
          .sleep = [](absl::Duration duration) { absl::SleepFor(duration); },
          .interrupted = Interrupted(),
          .explain_interrupts = ExplainInterrupts,
          .quit_on_key = [key = std::make_shared<QuitKey>()] { key->Start(); },
          .random =
              [] {
                uint64_t number = 0;
                CHECK(RAND_bytes(reinterpret_cast<unsigned char*>(&number), sizeof(number)) == 1);
                return number;
              },
          .getenv = [](const char* name) -> std::optional<std::string> {
            const char* const value = std::getenv(name);
            return value == nullptr ? std::nullopt : std::optional<std::string>(value);
          },
          .own_path = std::filesystem::read_symlink("/proc/self/exe", ignored).string(),
          .resolve = Resolve,
          .port_to_dial = std::identity()};
}

}  // namespace
}  // namespace slotmesh::admin

int main(int argc, char** argv) {
  using slotmesh::node::CheckTool;
  // Through a link that has the name of one of Redis' tools.
  if (const CheckTool tool = slotmesh::node::CheckToolNamed(argv[0]); tool != CheckTool::kNone) {
    return slotmesh::admin::CheckFile(tool, argv[0], {argv + 1, argv + argc},
                                      slotmesh::admin::MakeEnvironment());
  }
  setenv("GRPC_VERBOSITY", "NONE", /*overwrite=*/0);  // Its own lines are no help to a user.
  return slotmesh::admin::RunCli({argv + 1, argv + argc}, slotmesh::admin::MakeEnvironment());
}
