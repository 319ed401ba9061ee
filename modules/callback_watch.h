// Logs a module's load or save callback that does not return, with its key and type.
//
// The callback is never interrupted, because its module's state would be undefined afterwards. A
// thread, started at the first callback, looks at the running callback once a second.
#ifndef SLOTMESH_MODULES_CALLBACK_WATCH_H_
#define SLOTMESH_MODULES_CALLBACK_WATCH_H_

#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <string_view>
#include <thread>

#include "slots/base/log.h"

namespace slotmesh::modules {

class CallbackWatch {
 public:
  // A callback that runs. Borrows the texts. Scopes nest; the engine's holder makes them.
  class Scope {
   public:
    Scope(CallbackWatch& watch, std::string_view callback, std::string_view type,
          std::string_view key);
    ~Scope();
    Scope(const Scope&) = delete;
    Scope& operator=(const Scope&) = delete;

   private:
    friend class CallbackWatch;

    CallbackWatch& watch_;
    const std::string_view callback_;
    const std::string_view type_;
    const std::string_view key_;
    Scope* outer_ = nullptr;
    int looks_ = 0;
  };

  explicit CallbackWatch(Log& log) : log_(log) {}
  ~CallbackWatch();

 private:
  static constexpr int kPatienceSeconds = 5;

  void Run();

  Log& log_;
  std::mutex mutex_;  // Guards running_, its looks_ and stopping_.
  std::condition_variable stop_;
  Scope* running_ = nullptr;
  bool stopping_ = false;
  std::thread thread_;
};

}  // namespace slotmesh::modules

#endif  // SLOTMESH_MODULES_CALLBACK_WATCH_H_
