#include "node/member/balancer_thread.h"

#include <string>
#include <utility>

#include "slots/base/strings.h"

namespace slotmesh::node {

std::optional<admin::BalancePolicy> BalancePolicyOf(const Config& config) {
  const bool by_cpu = config.cluster_auto_rebalance == AutoRebalance::kCpu;
  if (!by_cpu && config.cluster_auto_rebalance != AutoRebalance::kMemory) return std::nullopt;
  return admin::BalancePolicy{by_cpu ? admin::LoadMetric::kCpu : admin::LoadMetric::kMemory,
                              static_cast<double>(config.cluster_auto_rebalance_threshold),
                              absl::Seconds(config.cluster_auto_rebalance_interval)};
}

BalancerThread::~BalancerThread() {
  const absl::MutexLock lock(&mutex_);
  policy_.reset();
}

void BalancerThread::Follow(const Config& config) {
  const std::optional<admin::BalancePolicy> policy = BalancePolicyOf(config);
  {
    const absl::MutexLock lock(&mutex_);
    if (std::exchange(policy_, policy) == policy) return;
  }
  if (policy.has_value() && !thread_.Start())
    log_.Warning("cluster-auto-rebalance has no effect, because the node cannot start a thread.");
}

bool BalancerThread::AwaitChange(const admin::BalancePolicy& followed, absl::Duration time) {
  const auto changed = [&]() ABSL_SHARED_LOCKS_REQUIRED(mutex_) { return policy_ != followed; };
  const absl::MutexLock lock(&mutex_);
  return mutex_.AwaitWithTimeout(absl::Condition(&changed), time);
}

// Ends when the policy changes. Follow() then starts it again.
void BalancerThread::Run() {
  const std::optional<admin::BalancePolicy> policy = [this] {
    const absl::MutexLock lock(&mutex_);
    return policy_;
  }();
  if (!policy.has_value()) return;
  admin::AutoBalancer balancer(
      control_,
      {.now = [this] { return absl::FromUnixNanos(clock_.MonotonicNanos()); },
       .sleep = [&](absl::Duration time) { AwaitChange(*policy, time); },
       .cancelled = [&] { return AwaitChange(*policy, absl::ZeroDuration()); },
       .report = [](const admin::ProgressReport&) {}},
      [this](const std::string& text) { log_.Notice(StrCat("Automatic rebalance: ", text)); });
  while (!AwaitChange(*policy, policy->interval)) balancer.Look(*policy);
}

}  // namespace slotmesh::node
