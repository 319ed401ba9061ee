// The usage and the limits of one user on this node, and the clients that its limits delay.
//
// Delayed clients resume in the order of their delay, in *waves*. A resumed client runs its checks
// again, and returns to its place if those before it have used up the tokens. The size of a wave
// adapts, because nobody knows what the requests will cost.
//
// A step machine with monotonic times, which UserAccounts drives. Engine thread only.
#ifndef SLOTMESH_NODE_ENGINE_USER_ACCOUNT_H_
#define SLOTMESH_NODE_ENGINE_USER_ACCOUNT_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node/clients/client.h"
#include "node/config/user_limits.h"
#include "node/engine/token_bucket.h"

namespace slotmesh::node {

struct UserCounts {
  void Add(const UserCounts& more);
  // The growth in one second, if `earlier` has grown to these counts within `nanos`.
  UserCounts RatesSince(const UserCounts& earlier, int64_t nanos) const;

  uint64_t requests = 0;
  uint64_t ticks = 0;  // Of Clock::Ticks(), on the engine thread.
  uint64_t errors = 0;
  uint64_t bytes_in = 0;
  uint64_t bytes_out = 0;
  uint64_t delayed_ns = 0;  // The time in which at least one request was delayed.
};

class UserAccount {
 public:
  // After a pause, a user may use this much at once.
  static constexpr double kBurstMicros = 10'000;
  static constexpr double kBurstSecondsOfRequests = 0.1;
  // A user cannot know what a command will take, so one slow command must not lock it out.
  static constexpr double kDebtSecondsOfCpuMax = 5;
  // The least time between two waves, so that many quick requests share a timer and a turn.
  static constexpr int64_t kWaveNanos = 1'000'000;

  explicit UserAccount(std::string name) : name_(std::move(name)) {}

  const std::string& name() const { return name_; }
  const UserLimits& limits() const { return limits_; }
  bool limited() const { return limited_; }
  // The buckets start full if the limits differ from the present ones.
  void SetLimits(const UserLimits& limits, double ticks_per_micro, int64_t now_ns);

  // --- Connections. One that exceeds the limit is counted, but has no place.

  size_t connections() const { return connections_; }
  bool has_free_place() const { return limits_.connections == 0 || places_ < limits_.connections; }
  void AddConnection(Client& client);
  void RemoveConnection(Client& client);
  // Returns false if the client still exceeds the limit. REQUIRES: it did so.
  bool TakePlace(Client& client);

  // --- Requests.

  // Returns true if the client's next request may run now. It then takes a token for each of its
  // commands.
  bool Admit(Client& client, size_t commands, int64_t now_ns) {
    // New tokens go to the delayed clients first.
    if (now_ns != refilled_ns_ && delayed_.empty()) Refill(now_ns);
    if (!has_tokens()) return false;
    client.delay_ticket = 0;
    admitted_ += commands;
    return true;
  }
  void Delay(Client& client, int64_t now_ns);
  // Removes the client if it is delayed.
  void Forget(Client& client, int64_t now_ns);
  bool Delays(const Client& client) const { return delayed_.contains(client.delay_ticket); }
  size_t delayed_clients() const { return delayed_.size(); }
  // Absent if no client is delayed.
  std::optional<int64_t> NextWaveAt() const;
  // Removes the clients that the caller must resume.
  std::vector<Client*> TakeWave(int64_t now_ns);

  // --- Statistics.

  // Brings counts.delayed_ns up to date, and sets rates() from the last `nanos`.
  void Sample(int64_t now_ns, int64_t nanos);
  const UserCounts& rates() const { return rates_; }  // Per second.
  void ResetCounts(int64_t now_ns);

  UserCounts counts;            // The limit on CPU time follows `ticks`.
  int64_t last_request_ms = 0;  // Wall time. 0 before the first request.
  // These two belong to UserAccounts.
  bool has_label = false;
  int64_t timer_ns = INT64_MAX;

 private:
  bool has_tokens() const {
    return time_.HasTokens(counts.ticks) && requests_.HasTokens(admitted_);
  }
  void Refill(int64_t now_ns);
  // Call before `delayed_` changes.
  void CountDelay(int64_t now_ns);

  bool limited_ = false;  // Caches limits_.any(), which each request tests.
  int64_t refilled_ns_ = 0;
  TokenBucket time_;
  TokenBucket requests_;
  uint64_t admitted_ = 0;  // Unlike counts.requests, it omits what limits never delay.
  std::map<uint64_t, Client*> delayed_;  // By Client::delay_ticket.
  uint64_t last_ticket_ = 0;
  size_t wave_ = 1;        // The size of the last wave, less the clients that have returned.
  bool returned_ = false;  // A client of the last wave has returned.
  int64_t delay_counted_ns_ = 0;
  size_t connections_ = 0;
  size_t places_ = 0;
  UserLimits limits_;
  UserCounts sampled_;
  UserCounts rates_;
  const std::string name_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ENGINE_USER_ACCOUNT_H_
