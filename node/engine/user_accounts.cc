#include "node/engine/user_accounts.h"

#include <algorithm>
#include <optional>

#include "node/engine/access_control.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {

void UserAccounts::FollowLimits() {
  for (const auto& [name, account] : accounts_) ApplyLimits(account);
}

void UserAccounts::ApplyLimits(const std::shared_ptr<UserAccount>& account) {
  account->SetLimits(LimitsOf(engine_.config.user_limits, account->name()),
                     1 / engine_.micros_per_tick, engine_.turn_ns);
  ArmTimer(account);
}

const std::shared_ptr<UserAccount>& UserAccounts::Of(std::string_view user) {
  if (const auto found = accounts_.find(user); found != accounts_.end()) return found->second;
  std::shared_ptr<UserAccount>& account = accounts_[std::string(user)];
  account = std::make_shared<UserAccount>(std::string(user));
  account->has_label = labels_ < kLabelsMax;
  if (account->has_label) ++labels_;
  ApplyLimits(account);
  return account;
}

void UserAccounts::Join(Client& client, std::string_view user) {
  // A module's inner client may log in, but its caller pays.
  if (client.host() == nullptr) return;
  if (client.account != nullptr && client.account->name() == user) return;
  Leave(client);
  client.account = Of(user);
  if (!client.single.is_proxy) client.account->AddConnection(client);
}

void UserAccounts::Leave(Client& client) {
  const std::shared_ptr<UserAccount> account = std::exchange(client.account, nullptr);
  if (account == nullptr) return;
  account->Forget(client, engine_.turn_ns);
  if (!client.single.is_proxy) account->RemoveConnection(client);
}

// --- Delays. ---

void UserAccounts::Delay(Client& client, Args args) {
  client.Park(args);
  // A client whose pipeline advances is not idle.
  if (client.delay_ticket == 0) client.last_interaction_ms = engine_.now_ms;
  client.account->Delay(client, engine_.turn_ns);
  ArmTimer(client.account);
}

// A timer cannot be cancelled. One that an earlier timer has replaced finds another `timer_ns`.
void UserAccounts::ArmTimer(const std::shared_ptr<UserAccount>& account) {
  const std::optional<int64_t> due_ns = account->NextWaveAt();
  if (!due_ns.has_value() || account->timer_ns <= *due_ns) return;
  account->timer_ns = *due_ns;
  post_after_(std::chrono::nanoseconds(*due_ns - engine_.turn_ns),
              [this, weak = std::weak_ptr(account), due_ns = *due_ns] {
                const std::shared_ptr<UserAccount> alive = weak.lock();
                if (alive != nullptr && alive->timer_ns == due_ns) OnTimer(alive);
              });
}

void UserAccounts::OnTimer(const std::shared_ptr<UserAccount>& account) {
  account->timer_ns = INT64_MAX;
  ReadClock(engine_);
  for (Client* const client : account->TakeWave(engine_.turn_ns)) client->host()->Resume(*client);
  ArmTimer(account);
}

// --- Statistics. ---

void UserAccounts::SetScale(int64_t cpu_micros) {
  // The kernel updates a running thread's CPU time only every few milliseconds.
  constexpr int64_t kIntervalNanosMin = 200 * kNanosPerMilli;
  // Sleeping and waking cost up to twice the overhead within the turns. CPU time beyond that has
  // gone to background work, for which no user pays.
  constexpr double kPerTurnOverheadMax = 3;
  // Turns that take far longer than estimated have done other work, such as TLS handshakes.
  constexpr double kScaleMax = 8;
  if (engine_.turn_ns - scaled_ns_ < kIntervalNanosMin) return;
  scaled_ns_ = engine_.turn_ns;
  const double nanos_per_tick = engine_.micros_per_tick * kNanosPerMicro;
  const auto take = [](auto& sum) { return static_cast<double>(std::exchange(sum, 0)); };
  const double commands_ns = take(command_ticks_) * nanos_per_tick;
  const double estimated_ns = take(estimated_ns_);
  const int64_t cpu_ns =
      (cpu_micros - std::exchange(scaled_cpu_micros_, cpu_micros)) * kNanosPerMicro;
  const double overhead_ns = std::min(static_cast<double>(cpu_ns) - commands_ns,
                                      kPerTurnOverheadMax * (take(turns_ns_) - commands_ns));
  if (estimated_ns == 0) return;
  ticks_per_estimate_ = std::clamp(overhead_ns / estimated_ns, 0.0, kScaleMax) / nanos_per_tick;
}

void UserAccounts::Tick(int64_t cpu_micros) {
  SetScale(cpu_micros);
  const int64_t passed_ns = engine_.turn_ns - sampled_ns_;
  if (passed_ns < kNanosPerSecond) return;
  sampled_ns_ = engine_.turn_ns;
  for (auto at = accounts_.begin(); at != accounts_.end();) {
    UserAccount& account = *at->second;
    account.Sample(engine_.turn_ns, passed_ns);
    // A user of a module or of another node keeps its account while it is active.
    const bool in_use = at->second.use_count() > 1 || account.rates().ticks > 0;
    if (in_use || users_.all().contains(at->first)) {
      ++at;
      continue;
    }
    if (account.has_label) {
      --labels_;
    } else {
      removed_.Add(account.counts);
    }
    at = accounts_.erase(at);
  }
}

// Few users have limits, and INFO must not visit all the others.
size_t UserAccounts::CountDelayedClients() const {
  size_t count = 0;
  for (const auto& [name, limits] : engine_.config.user_limits) {
    if (const auto found = accounts_.find(name); found != accounts_.end())
      count += found->second->delayed_clients();
  }
  return count;
}

void UserAccounts::ResetStats() {
  for (const auto& [name, account] : accounts_) account->ResetCounts(engine_.turn_ns);
  removed_ = {};
}

size_t CountBlockedClients(const Engine& engine) {
  return engine.blocked.with_connection() + engine.parking.size() +
         engine.access.accounts().CountDelayedClients();
}

}  // namespace slotmesh::node
