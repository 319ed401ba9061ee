// RM_Fork: a child process with the data of one moment, for a module's own work.
//
// One at a time. The children of snapshots do not count.
#include <signal.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstdint>
#include <cstring>
#include <memory>

#include "modules/api/groups.h"
#include "modules/context.h"
#include "modules/modules.h"
#include "modules/process.h"
#include "node/engine/server_observer.h"
#include "node/snapshot/child_encoder.h"
#include "slots/base/strings.h"

namespace slotmesh::modules {
namespace {

constexpr std::chrono::milliseconds kLookEvery(50);
// What a child ends with that was told to.
constexpr int kKilledExit = 255;

// In the child: says so and ends. The text is made of what a handler of signals may do.
void OnKilled(int) {
  constexpr char kText[] = "Received SIGUSR1 in child, exiting now.\n";
  (void)!write(STDOUT_FILENO, kText, sizeof(kText) - 1);
  _exit(kKilledExit);
}

// A number that a child writes and its parent reads after the child's end.
struct UnmapNumber {
  void operator()(uint64_t* number) const { munmap(number, sizeof(*number)); }
};
using SharedNumber = std::unique_ptr<uint64_t, UnmapNumber>;

// The number starts as 0. Null if the system has no memory for it.
SharedNumber MapSharedNumber() {
  void* const page =
      mmap(nullptr, sizeof(uint64_t), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  return SharedNumber(page == MAP_FAILED ? nullptr : static_cast<uint64_t*>(page));
}

class ForkPart : public ModulePart {
 public:
  explicit ForkPart(Modules& modules) : modules_(modules) {}

  // Whose it is the function does not say: none is left to a library that goes.
  void Forget(Module&) override { (void)Kill(child_); }

  // `busy` is the errno while another child runs.
  int Fork(RedisModuleForkDoneHandler done, void* data, int busy) {
    if (child_ != 0) {
      modules_.host().log.Warning(StrCat("Can't fork for module: ", std::strerror(busy)));
      errno = busy;
      return -1;
    }
    cow_bytes_ = MapSharedNumber();
    const pid_t child = modules_.Fork();
    if (child == 0) {
      struct sigaction action {};
      action.sa_handler = &OnKilled;
      sigaction(SIGUSR1, &action, nullptr);
      signal(SIGINT, SIG_IGN);
      return 0;
    }
    if (child < 0) return -1;
    child_ = child;
    modules_.set_has_child(true);
    done_ = done;
    data_ = data;
    modules_.host().log.Notice(StrCat("Module fork started pid: ", child));
    Tell(modules_.engine(), &node::ServerObserver::OnSnapshot, true);
    LookSoon();
    return child;
  }

  bool Kill(int pid) {
    if (child_ == 0 || pid != child_) return false;
    modules_.host().log.Notice(StrCat("Killing running module fork child: ", child_));
    int status = 0;
    if (kill(child_, SIGUSR1) != -1) {
      while (waitpid(child_, &status, 0) == -1 && errno == EINTR) {
      }
    }
    // Whoever kills it is not told of its end.
    End([] {});
    return true;
  }

  // The child measures itself, because the parent cannot measure an ended process.
  void ReportCow() {
    if (cow_bytes_ != nullptr) *cow_bytes_ = node::PrivateDirtyBytes(getpid());
  }

 private:
  void LookSoon() {
    modules_.host().post_after(kLookEvery, [this, pid = child_] {
      if (child_ != pid || pid == 0) return;
      int status = 0;
      const pid_t ended = waitpid(pid, &status, WNOHANG);
      if (ended == 0 || (ended < 0 && errno == EINTR)) return LookSoon();
      const RedisModuleForkDoneHandler done = done_;
      void* data = data_;
      modules_.RunOutsideRequests([&] {
        End([&] {
          if (done == nullptr || ended < 0) return;
          done(WIFEXITED(status) ? WEXITSTATUS(status) : -1,
               WIFSIGNALED(status) ? WTERMSIG(status) : 0, data);
        });
      });
    });
  }

  // The child's owner hears of its end before all other modules.
  void End(absl::FunctionRef<void()> tell_owner) {
    child_ = 0;
    modules_.set_has_child(false);
    if (cow_bytes_ != nullptr) modules_.host().engine.stats.module_fork_cow_bytes = *cow_bytes_;
    tell_owner();
    Tell(modules_.engine(), &node::ServerObserver::OnSnapshot, false);
  }

  Modules& modules_;
  pid_t child_ = 0;
  SharedNumber cow_bytes_;
  RedisModuleForkDoneHandler done_ = nullptr;
  void* data_ = nullptr;
};

template <int kBusy>
int Fork(RedisModuleForkDoneHandler done, void* user_data) noexcept {
  return TheModules().part<ForkPart>().Fork(done, user_data, kBusy);
}

// How far it is: nobody asks.
void SendChildHeartbeat(double) noexcept {}

int ExitFromChild(int code) noexcept {
  TheModules().part<ForkPart>().ReportCow();
  _exit(code);
}

int KillForkChild(int child) noexcept {
  return TheModules().part<ForkPart>().Kill(child) ? REDISMODULE_OK : REDISMODULE_ERR;
}

const ApiEntry kForkFunctions[] = {
    {"Fork", &Fork<EEXIST>, &Fork<EALREADY>},
    {"SendChildHeartbeat", &SendChildHeartbeat},
    {"ExitFromChild", &ExitFromChild},
    {"KillForkChild", &KillForkChild},
};

}  // namespace

ApiGroup ForkFunctions() { return kForkFunctions; }

void AddForkPart(Modules& modules) { modules.AddPart(std::make_unique<ForkPart>(modules)); }

}  // namespace slotmesh::modules
