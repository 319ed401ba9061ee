// The engine's periodic work: time, memory statistics, idle clients, due keys.
//
// Runs on the engine's io_context, `hz` times a second, or more often with very many clients
// (dynamic-hz). Each piece of work is bounded: active
// expiry goes in slices with other clients served in between. By default a slice takes at most a
// millisecond, and all of them a quarter of the time. active-expire-effort raises these bounds.
// After long turns the slices grow, so that expiry keeps that share.
#ifndef SLOTMESH_NODE_APP_CRON_H_
#define SLOTMESH_NODE_APP_CRON_H_

#include <cstdint>
#include <functional>
#include <string_view>
#include <utility>
#include <vector>

#include "boost/asio/io_context.hpp"
#include "boost/asio/steady_timer.hpp"
#include "node/engine/engine.h"
#include "node/engine/slice_budget.h"
#include "node/net/server.h"
#include "node/stats/memory.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {

class Cron {
 public:
  // At most so much for each key of whose value parts are due, per slice.
  static constexpr uint64_t kExpiryFieldsPerKey = 256;
  static constexpr uint64_t kExpiryBucketsPerKey = 1 << 12;
  static constexpr int64_t kHzMax = 500;

  Cron(boost::asio::io_context& io, Engine& engine, Server& server, AllocatorGauge& gauge)
      : io_(io), engine_(engine), server_(server), gauge_(gauge), timer_(io), deadline_timer_(io) {}

  void Start();
  void Stop();
  // Called at each tick.
  void OnTick(std::function<void()> task) { tasks_.push_back(std::move(task)); }
  // No blocked client times out while `condition` holds.
  void DeferTimeoutsWhile(std::function<bool()> condition) {
    defers_timeouts_ = std::move(condition);
  }
  // Active expiry rests while `condition` holds.
  void DeferExpiryWhile(std::function<bool()> condition) { defers_expiry_ = std::move(condition); }
  // DEBUG PAUSE-CRON.
  void set_paused(bool paused) { paused_ = paused; }
  // DEBUG SET-ACTIVE-EXPIRE.
  void set_active_expiry(bool on) { active_expiry_ = on; }
  bool active_expiry() const { return active_expiry_; }
  // Ticks a second. With dynamic-hz enough for a look at each client once a second.
  int64_t hz() const;

 private:
  int64_t PeriodMicros() const { return kMicrosPerSecond / hz(); }
  void Arm();
  void TimedTick();
  void Tick();
  // Also arms a timer for a wait that ends before the next tick.
  void EndDueWaits();
  void RefreshMemory();
  void FreeUnusedNames();
  bool MayExpire() const;
  void ExpirySlice();
  uint64_t ExpireFields(int database, std::string_view key);
  void ExpireAlone(Database& database, std::string_view key);

  boost::asio::io_context& io_;
  Engine& engine_;
  Server& server_;
  AllocatorGauge& gauge_;
  boost::asio::steady_timer timer_;
  boost::asio::steady_timer deadline_timer_;
  std::vector<std::function<void()>> tasks_;
  std::function<bool()> defers_timeouts_;
  std::function<bool()> defers_expiry_;
  bool stopped_ = false;
  bool paused_ = false;
  bool active_expiry_ = true;
  int expiry_database_ = 0;
  int64_t expiry_budget_micros_ = 0;  // Left of this period's.
  SliceBudget expiry_slices_{/*wait_per_work=*/3};
  bool expiry_posted_ = false;
  int64_t last_tick_ns_ = 0;
  int64_t names_freed_ns_ = 0;
  uint64_t commands_at_last_tick_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_APP_CRON_H_
