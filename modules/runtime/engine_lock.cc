#include "modules/runtime/engine_lock.h"

#include <sys/prctl.h>

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <utility>

#include "slots/base/check.h"

namespace slotmesh::modules {
namespace {

// Makes the calling thread's timeouts exact. By default, Linux extends each by 50 microseconds.
class ExactTimeouts {
 public:
  ExactTimeouts() { prctl(PR_SET_TIMERSLACK, 1UL); }
  ~ExactTimeouts() { prctl(PR_SET_TIMERSLACK, 0UL); }  // Zero selects the thread's default.
  ExactTimeouts(const ExactTimeouts&) = delete;
  ExactTimeouts& operator=(const ExactTimeouts&) = delete;
};

}  // namespace

// Kept by the lock, by grants that are under way, and by threads that wait.
struct EngineLock::State {
  struct Waiter {
    std::condition_variable wake;
    bool granted = false;
  };
  // Only a thread that holds `mutex` changes from or to kClosed or kOpenAndAwaited.
  enum class Gate {
    kClosed,
    kOpenAndFree,
    kOpenAndTaken,
    kOpenAndAwaited,  // Taken, and its release must wake the first waiter.
  };

  bool TakeIfOpen(Gate taken = Gate::kOpenAndTaken) {
    Gate free = Gate::kOpenAndFree;
    if (!gate.compare_exchange_strong(free, taken)) return false;
    uses.store(uses.load(std::memory_order_relaxed) + 1, std::memory_order_relaxed);
    return true;
  }
  bool ReleaseIfUnawaited() {
    Gate taken = Gate::kOpenAndTaken;
    return gate.compare_exchange_strong(taken, Gate::kOpenAndFree);
  }
  // Passes the lock to the next waiter or to the engine, or leaves it open.
  void Release() {
    const std::lock_guard guard(mutex);
    if (gate != Gate::kClosed) return OpenToFirst();
    if (InTime()) {
      if (skips_left == 0) {
        uses.store(0, std::memory_order_relaxed);
        OpenToFirst();
      } else {
        --skips_left;
        if (!waiters.empty()) return GiveTo(TakeFirst());
      }
    }
    held = false;
    engine_wakes.notify_one();
  }
  // REQUIRES: mutex is held.
  void OpenToFirst() {
    gate = Gate::kOpenAndFree;
    if (!waiters.empty()) waiters.front()->wake.notify_one();
  }
  // True if the waiter has the lock and has left the queue. REQUIRES: mutex is held.
  bool HasTurn(Waiter& waiter) {
    if (waiter.granted) return true;
    if (&waiter != waiters.front()) return false;
    while (!TakeIfOpen(waiters.size() > 1 ? Gate::kOpenAndAwaited : Gate::kOpenAndTaken)) {
      Gate seen = Gate::kOpenAndTaken;
      if (gate.compare_exchange_strong(seen, Gate::kOpenAndAwaited)) return false;
      if (seen != Gate::kOpenAndFree) return false;
    }
    waiters.pop_front();
    return true;
  }
  // Runs on the holder's thread.
  void NoteAcquired() {
    holder.store(std::this_thread::get_id(), std::memory_order_relaxed);
    hooks.on_acquired();
  }
  // REQUIRES: mutex is held.
  bool InTime() const { return hooks.now_ns() < deadline_ns; }

  // The lock passes to `waiter`. REQUIRES: mutex is held.
  void GiveTo(Waiter& waiter) {
    held = true;
    waiter.granted = true;
    waiter.wake.notify_one();
  }
  // REQUIRES: mutex is held, somebody waits.
  Waiter& TakeFirst() {
    Waiter& first = *waiters.front();
    waiters.pop_front();
    return first;
  }
  // Returns when the lock is closed and free. On the engine thread. REQUIRES: `guard` holds mutex.
  void SleepWhileHeld(std::unique_lock<std::mutex>& guard) {
    while (true) {
      engine_wakes.wait(guard, [&] { return !held || errand != nullptr; });
      if (gate != Gate::kClosed) {
        CloseWhenQuiet(guard);
      } else if (errand != nullptr) {
        guard.unlock();
        (*errand)();
        guard.lock();
        errand = nullptr;
        errand_done.notify_one();
      } else {
        return;
      }
    }
  }
  // Also closes for an errand, and at the grant's end. REQUIRES: as SleepWhileHeld.
  void CloseWhenQuiet(std::unique_lock<std::mutex>& guard) {
    const ExactTimeouts exact;
    const auto has_errand = [&] { return errand != nullptr; };
    absl::Duration look = kFirstLook;
    for (int64_t seen = 0;; look *= kLookGrowth) {
      const absl::Duration left = absl::Nanoseconds(deadline_ns - hooks.now_ns());
      const auto wait = absl::ToChronoNanoseconds(std::min(look, left));
      if (engine_wakes.wait_for(guard, wait, has_errand) || left <= look) break;
      const int64_t before = std::exchange(seen, uses.load(std::memory_order_relaxed));
      if (seen - before < look / kBusyPace) break;
    }
    held = gate.exchange(Gate::kClosed) != Gate::kOpenAndFree;
    const bool paid = uses.load(std::memory_order_relaxed) >= kFirstLook / kBusyPace;
    skips_left = skips = paid ? 0 : std::min(2 * skips + 1, kSkipsMax);
  }
  // REQUIRES: mutex is held. True if a grant is to be posted, by whoever asked.
  bool WantsGrant() { return !waiters.empty() && !closed && !std::exchange(granting, true); }

  Hooks hooks;
  std::mutex mutex;
  std::deque<Waiter*> waiters;
  std::condition_variable engine_wakes;
  const std::function<void()>* errand = nullptr;  // Of the holder's, who waits for its end.
  std::condition_variable errand_done;
  bool granting = false;  // A grant is posted or under way.
  bool held = false;      // By a module's thread. False while the lock is open.
  bool closed = false;
  int64_t deadline_ns = 0;  // Of the grant.
  int skips_left = 0;       // Releases that will not open the lock.
  int skips = 0;            // The last value that skips_left started from.
  std::atomic<Gate> gate = Gate::kClosed;
  std::atomic<int64_t> uses = 0;  // Since the lock was opened. Only the holder writes it.
  std::atomic<std::thread::id> holder{};
};

EngineLock::EngineLock(Hooks hooks)
    : engine_(std::this_thread::get_id()), state_(std::make_shared<State>()) {
  state_->hooks = std::move(hooks);
}

EngineLock::~EngineLock() {
  const std::lock_guard guard(state_->mutex);
  state_->closed = true;
}

bool EngineLock::held_here() const {
  const std::thread::id here = std::this_thread::get_id();
  return here == engine_ || state_->holder.load(std::memory_order_relaxed) == here;
}

void EngineLock::Grant(const std::shared_ptr<State>& state) {
  std::unique_lock guard(state->mutex);
  if (state->closed || state->waiters.empty()) {
    state->granting = false;
    return;
  }
  guard.unlock();
  state->hooks.before_grant();
  guard.lock();
  state->deadline_ns = state->hooks.now_ns() + absl::ToInt64Nanoseconds(kGrant);
  while (!state->waiters.empty()) {
    state->GiveTo(state->TakeFirst());
    state->SleepWhileHeld(guard);
    if (!state->InTime()) break;
  }
  state->granting = false;
  const bool more = state->WantsGrant();
  guard.unlock();
  state->hooks.after_grant();
  if (more) state->hooks.post([state] { Grant(state); });
}

void EngineLock::AwaitTurn() {
  const std::shared_ptr<State> state = state_;
  State::Waiter me;
  std::unique_lock guard(state->mutex);
  state->waiters.push_back(&me);
  if (state->WantsGrant()) state->hooks.post([state] { Grant(state); });
  me.wake.wait(guard, [&] { return state->HasTurn(me); });
}

bool EngineLock::AwaitTurnBriefly() {
  const std::shared_ptr<State> state = state_;
  State::Waiter me;
  std::unique_lock guard(state->mutex);
  if (!state->waiters.empty()) return false;
  state->waiters.push_back(&me);
  if (state->WantsGrant()) state->hooks.post([state] { Grant(state); });
  const auto has_turn = [&] { return state->HasTurn(me); };
  if (me.wake.wait_for(guard, absl::ToChronoNanoseconds(kPatience), has_turn)) return true;
  state->waiters.erase(std::find(state->waiters.begin(), state->waiters.end(), &me));
  return false;
}

void EngineLock::Lock() {
  if (!state_->TakeIfOpen()) {
    CHECK(!held_here());  // It would wait for itself.
    AwaitTurn();
  }
  state_->NoteAcquired();
}

bool EngineLock::TryLock() {
  if (held_here() || !(state_->TakeIfOpen() || AwaitTurnBriefly())) return false;
  state_->NoteAcquired();
  return true;
}

void EngineLock::Unlock() {
  CHECK(state_->holder.load(std::memory_order_relaxed) == std::this_thread::get_id());
  state_->hooks.before_release();
  state_->holder.store(std::thread::id(), std::memory_order_relaxed);
  if (state_->ReleaseIfUnawaited()) return;
  // The engine may destroy the lock as soon as it has it back.
  const std::shared_ptr<State> state = state_;
  state->Release();
}

void EngineLock::LetEngineThread(const std::function<void()>& errand) {
  State& state = *state_;
  CHECK(state.holder.load(std::memory_order_relaxed) == std::this_thread::get_id());
  std::unique_lock guard(state.mutex);
  state.errand = &errand;
  state.engine_wakes.notify_one();
  state.errand_done.wait(guard, [&] { return state.errand == nullptr; });
}

}  // namespace slotmesh::modules
