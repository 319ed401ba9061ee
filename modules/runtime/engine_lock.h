// The engine's lock as modules' threads take it: whoever holds it may do all that a command may.
//
// The engine thread has it whenever it runs, so it costs nothing while no thread asks. A thread
// that wants it joins a queue and posts a grant to the engine's loop. During a grant the engine
// thread sleeps, and the queued threads get the lock in their order. A grant lasts at most kGrant
// and the last holder's time. Clients then have a turn of the loop, and a further grant follows if
// needed.
//
// Each such hand-over costs a thread switch, which is too much for a thread that locks in a loop.
// So a release may leave the lock *open*: any thread then takes and releases it with one atomic
// operation each. As with a futex, the first waiter marks a taken lock, and its release wakes that
// waiter to try again. The engine looks at growing intervals, and closes the lock once it is used
// less often than every kBusyPace. While opening does not pay, ever more releases skip it.
//
// Lock, TryLock and Unlock: any thread but the engine's. The threads' functions of Hooks run on the
// thread that holds the lock. Outlives nothing: whoever waits when it is destroyed waits for ever,
// on memory that stays.
#ifndef SLOTMESH_MODULES_RUNTIME_ENGINE_LOCK_H_
#define SLOTMESH_MODULES_RUNTIME_ENGINE_LOCK_H_

#include <functional>
#include <memory>
#include <thread>

#include "absl/time/time.h"
#include "slots/base/posted_tasks.h"

namespace slotmesh::modules {

class EngineLock {
 public:
  static constexpr absl::Duration kGrant = absl::Milliseconds(1);
  static constexpr absl::Duration kFirstLook = absl::Microseconds(25);
  static constexpr int kLookGrowth = 4;
  static constexpr absl::Duration kBusyPace = absl::Microseconds(5);
  static constexpr int kSkipsMax = 15;
  // TryLock cannot know whether the engine sleeps: it asks for so long.
  static constexpr absl::Duration kPatience = absl::Milliseconds(2);

  struct Hooks {
    TaskPoster post;                  // To the engine's loop, from any thread.
    std::function<int64_t()> now_ns;  // Monotonic, from any thread.
    // On the engine thread, around a grant: the time that is seen is refreshed; what the holders
    // did is followed up.
    std::function<void()> before_grant;
    std::function<void()> after_grant;
    // On the holder's thread.
    std::function<void()> on_acquired;
    std::function<void()> before_release;
  };

  // REQUIRES: on the engine thread.
  explicit EngineLock(Hooks hooks);
  ~EngineLock();
  EngineLock(const EngineLock&) = delete;
  EngineLock& operator=(const EngineLock&) = delete;

  // REQUIRES: held_here() is false.
  void Lock();
  // False: the engine is busy, or has the lock for this thread already.
  bool TryLock();
  // REQUIRES: this thread has it through Lock or TryLock.
  void Unlock();
  // The engine thread does this while the holder waits for its end. REQUIRES: as Unlock.
  void LetEngineThread(const std::function<void()>& errand);

  // This thread may touch the engine: it is the engine's, or has locked it.
  bool held_here() const;
  bool on_engine_thread() const { return std::this_thread::get_id() == engine_; }

 private:
  struct State;

  static void Grant(const std::shared_ptr<State>& state);
  // Both queue the calling thread. The second returns false after kPatience.
  void AwaitTurn();
  bool AwaitTurnBriefly();

  const std::thread::id engine_;
  std::shared_ptr<State> state_;
};

}  // namespace slotmesh::modules

#endif  // SLOTMESH_MODULES_RUNTIME_ENGINE_LOCK_H_
