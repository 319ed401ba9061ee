// The accounts of the users, by name: it assigns them to clients, charges them, and runs the timers
// of their delayed clients.
//
// A user pays for its commands, and for its share of the *overhead*, which mostly goes to sockets.
// Without pipelining, the overhead is four fifths of a GET's time. Timing each system call would
// add to it, so fixed estimates divide the overhead, and the thread's CPU time scales the
// estimates.
//
// An account exists from the user's first login until the user is deleted. Engine thread only.
#ifndef SLOTMESH_NODE_ENGINE_USER_ACCOUNTS_H_
#define SLOTMESH_NODE_ENGINE_USER_ACCOUNTS_H_

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "node/acl/users.h"
#include "node/clients/client.h"
#include "node/engine/engine.h"
#include "node/engine/user_account.h"

namespace slotmesh::node {

class UserAccounts {
 public:
  // The first accounts get labels of their own in the metrics, and keep them.
  static constexpr size_t kLabelsMax = 100;

  using Map = std::map<std::string, std::shared_ptr<UserAccount>, std::less<>>;
  using PostAfter = std::function<void(std::chrono::nanoseconds, std::function<void()>)>;

  // Borrows both.
  UserAccounts(Engine& engine, const AclUsers& users) : engine_(engine), users_(users) {}
  UserAccounts(const UserAccounts&) = delete;
  UserAccounts& operator=(const UserAccounts&) = delete;

  // Required before a limit delays a client. Its tasks run on the engine thread.
  void set_post_after(PostAfter post_after) { post_after_ = std::move(post_after); }
  // Call after the directive user-limits has changed.
  void FollowLimits();

  // Creates the account if it is missing. Another node's request may name any user.
  const std::shared_ptr<UserAccount>& Of(std::string_view user);
  // A proxy client counts as no connection, because its client's node counts that.
  void Join(Client& client, std::string_view user);
  // From now on, nobody pays for the client. A delayed one never resumes, so it must be closing.
  void Leave(Client& client);
  // Keeps the request in client.parked, until the account has tokens.
  void Delay(Client& client, Args args);

  // --- Charges. Each accepts a client without an account.

  // One run of a request. A request that has waited for a key has several.
  void RecordRequest(Client& client, uint64_t ticks) {
    command_ticks_ += ticks;
    UserAccount* const account = client.account.get();
    if (account == nullptr) return;
    account->counts.requests += client.rerun.active ? 0 : 1;
    account->counts.ticks += ticks;
    account->last_request_ms = engine_.now_ms;
  }
  void RecordInput(Client& client, size_t bytes, size_t requests) {
    const uint64_t read_ns = bytes == 0 ? 0 : TransferNanos(bytes);
    Charge(client, read_ns + requests * kRequestNanos);
    if (client.account != nullptr) client.account->counts.bytes_in += bytes;
  }
  void RecordOutput(Client& client, size_t bytes) {
    Charge(client, TransferNanos(bytes));
    if (client.account != nullptr) client.account->counts.bytes_out += bytes;
  }
  void RecordRelayedRequest(Client& proxy) { Charge(proxy, kRelayedRequestNanos); }
  void RecordTurn(int64_t nanos) { turns_ns_ += nanos; }

  // --- Statistics.

  // Call several times a second, with the thread's CPU time so far. It sets the scale and the
  // accounts' rates, and removes the accounts of deleted users.
  void Tick(int64_t cpu_micros);
  void ResetStats();
  size_t CountDelayedClients() const;
  const Map& all() const { return accounts_; }
  // The sum of the removed accounts without a label, which keeps the metrics from falling.
  const UserCounts& removed() const { return removed_; }

 private:
  // The estimates. Only their ratios matter.
  static constexpr uint64_t kSystemCallNanos = 3000;
  static constexpr uint64_t kBytesPerNano = 4;
  static constexpr uint64_t kRequestNanos = 100;  // Parsing and checking it.
  static constexpr uint64_t kRelayedRequestNanos = 500;

  static uint64_t TransferNanos(size_t bytes) { return kSystemCallNanos + bytes / kBytesPerNano; }
  void Charge(Client& client, uint64_t estimate_ns) {
    estimated_ns_ += estimate_ns;
    if (client.account == nullptr) return;
    const double ticks =
        static_cast<double>(static_cast<int64_t>(estimate_ns)) * ticks_per_estimate_;
    client.account->counts.ticks += static_cast<uint64_t>(static_cast<int64_t>(ticks));
  }
  void SetScale(int64_t cpu_micros);
  void ApplyLimits(const std::shared_ptr<UserAccount>& account);
  void ArmTimer(const std::shared_ptr<UserAccount>& account);
  void OnTimer(const std::shared_ptr<UserAccount>& account);

  Engine& engine_;
  const AclUsers& users_;
  // Since the scale was last set.
  uint64_t command_ticks_ = 0;
  uint64_t estimated_ns_ = 0;
  int64_t turns_ns_ = 0;
  // When it was set.
  int64_t scaled_ns_ = 0;
  int64_t scaled_cpu_micros_ = 0;
  double ticks_per_estimate_ = 0;  // The scale: for each estimated nanosecond.
  Map accounts_;
  size_t labels_ = 0;
  UserCounts removed_;
  int64_t sampled_ns_ = 0;
  PostAfter post_after_;
};

// The clients that are blocked, parked or delayed.
size_t CountBlockedClients(const Engine& engine);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ENGINE_USER_ACCOUNTS_H_
