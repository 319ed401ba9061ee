#include "node/member/declared_cluster.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <future>
#include <system_error>
#include <utility>

#include "admin/declared/reconciler.h"
#include "admin/rpc/peer_calls.h"
#include "node/cluster/driver/resolver.h"
#include "node/config/seed_address.h"
#include "node/member/balancer_thread.h"

namespace slotmesh::node {
namespace {

constexpr size_t kAskersMax = 8;  // Threads that ask seeds at the same time.
constexpr std::chrono::milliseconds kStopCheck(50);

// A lookup can block for many seconds, and must not delay a shutdown.
IpAddresses LookUpUnlessStopped(const std::string& host, const absl::Notification& stop) {
  std::promise<IpAddresses> found;
  std::future<IpAddresses> result = found.get_future();
  Resolver resolver([&](const std::string&, IpAddresses ips) { found.set_value(std::move(ips)); });
  resolver.Resolve(host);
  while (result.wait_for(kStopCheck) != std::future_status::ready) {
    if (stop.HasBeenNotified()) return absl::CancelledError("this node is stopping");
  }
  return result.get();
}

}  // namespace

admin::Declaration DeclarationOf(const Config& config) {
  return {.primaries = static_cast<int>(config.cluster_primaries),
          .replicas = static_cast<int>(config.cluster_replicas),
          .auto_rebalance = config.cluster_auto_rebalance != AutoRebalance::kNo,
          .balances_load = BalancePolicyOf(config).has_value()};
}

absl::Status CheckDeclaration(const Config& config) {
  if (config.cluster_primaries == 0) return absl::OkStatus();
  if (config.cluster_seeds.empty()) {
    return absl::InvalidArgumentError(
        "cluster-primaries needs cluster-seeds: list all nodes, or a name that resolves to all");
  }
  if (config.cluster_announce_hostname.empty()) {
    return absl::InvalidArgumentError(
        "cluster-primaries needs cluster-announce-hostname: give each node a name of its own, "
        "which stays the same when its directory is lost");
  }
  return absl::OkStatus();
}

DeclaredCluster::DeclaredCluster(Environment environment, const Config& config)
    : env_(std::move(environment)) {
  Follow(config);
  thread_ = std::thread([this] { Run(); });
}

DeclaredCluster::~DeclaredCluster() {
  stop_.Notify();
  thread_.join();
}

void DeclaredCluster::Follow(const Config& config) {
  const std::lock_guard<std::mutex> lock(mutex_);
  declared_ = DeclarationOf(config);
  seeds_ = config.cluster_seeds;
}

void DeclaredCluster::Run() {
  admin::Reconciler reconciler(
      env_.control,
      {.now = [this] { return absl::FromUnixNanos(env_.clock.MonotonicNanos()); },
       .sleep = [this](absl::Duration time) { stop_.WaitForNotificationWithTimeout(time); },
       .stopping = [this] { return stop_.HasBeenNotified(); },
       .survey = [this] { return TakeSurvey(); },
       .on_activity = env_.on_activity});
  const auto declared = [this] {
    const std::lock_guard<std::mutex> lock(mutex_);
    return declared_;
  };
  while (!stop_.WaitForNotificationWithTimeout(reconciler.Step(declared()))) {
  }
}

// Returns one entry for each address, and an entry with an error for each name that has none.
admin::Survey DeclaredCluster::ResolveSeeds() {
  std::unique_lock<std::mutex> lock(mutex_);
  const std::vector<std::string> seeds = seeds_;
  lock.unlock();
  admin::Survey survey;
  for (const std::string& word : seeds) {
    const absl::StatusOr<SeedAddress> seed = ParseSeedAddress(word);
    const IpAddresses ips = seed.ok() ? LookUpUnlessStopped(seed->host, stop_) : seed.status();
    if (!ips.ok()) {
      survey.push_back({.host = word, .error = std::string(ips.status().message())});
      continue;
    }
    for (const std::string& ip : *ips) survey.push_back({.host = ip, .bus_port = seed->bus_port});
  }
  return survey;
}

admin::Survey DeclaredCluster::TakeSurvey() {
  admin::Survey survey = ResolveSeeds();
  std::atomic<size_t> next = 0;
  const auto ask = [&] {
    for (size_t i = next++; i < survey.size() && !stop_.HasBeenNotified(); i = next++) {
      admin::SeedAnswer& seed = survey[i];
      if (seed.bus_port == 0) continue;
      absl::StatusOr<admin::Standing> answer =
          admin::AskStanding(env_.auth, seed.host, seed.bus_port);
      if (answer.ok()) {
        seed.standing = *std::move(answer);
      } else {
        seed.error = std::string(answer.status().message());
      }
    }
  };
  std::vector<std::thread> askers;
  try {
    while (askers.size() + 1 < std::min(kAskersMax, survey.size())) askers.emplace_back(ask);
  } catch (const std::system_error&) {  // NOLINT(bugprone-empty-catch): fewer threads do the work.
  }
  ask();
  for (std::thread& asker : askers) asker.join();
  AskForSharedPassword(survey);
  return survey;
}

void DeclaredCluster::AskForSharedPassword(const admin::Survey& survey) const {
  const auto formed = std::ranges::find_if(survey, [](const admin::SeedAnswer& seed) {
    return seed.standing.has_value() && seed.standing->history == admin::History::kFormed;
  });
  if (formed == survey.end() || stop_.HasBeenNotified()) return;
  const absl::StatusOr<bool> shared =
      admin::AskHasOnlySharedPassword(env_.auth, formed->host, formed->bus_port);
  if (shared.value_or(false)) env_.on_password_notice();
}

}  // namespace slotmesh::node
