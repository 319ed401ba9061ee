#include "node/cluster/control/testing/fault_search.h"

#include <algorithm>
#include <functional>
#include <numeric>
#include <optional>
#include <set>

#include "node/cluster/control/testing/synced_sim.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr absl::Duration kSearchTimeout = absl::Seconds(3);
constexpr absl::Duration kSearchPoll = absl::Milliseconds(100);
constexpr absl::Duration kEventually = absl::Seconds(45);
constexpr int kRequestsPerHost = 10;  // In a second.

SyncedSimOptions SimOptionsOf(const FaultSearchOptions& search) {
  sim::Random random(search.seed);
  const int drawn = 2 + static_cast<int>(random.Below(random.Percent(90) ? 7 : 14));
  const int shards = search.shards != 0 ? search.shards : drawn;
  SyncedSimOptions options{.min_in_sync = 1};
  ControlSimOptions& control = options.control;
  control.seed = search.seed;
  control.node_timeout = kSearchTimeout;
  control.shard_size = random.Percent(70) ? 2 : 3;
  control.keeps_every_write = random.Percent(50);
  control.spare_hosts = 1;
  control.nodes = shards * control.shard_size + control.spare_hosts;
  control.voters = 3;
  control.fixed_voters = search.fixed_voters;
  control.old_hosts = search.old_protocol ? control.nodes : 0;
  control.old_protocol = 3;
  control.faults.ordered = true;
  return options;
}

class FaultSearch {
 public:
  explicit FaultSearch(const FaultSearchOptions& options)
      : options_(options), sim_(SimOptionsOf(options)), random_(options.seed + 37) {}

  FaultSearchResult Run() {
    if (Prepare()) {
      for (const SearchedFault fault : ChooseFaults()) Inject(fault);
      CheckService();
      Heal();
    }
    const absl::Status status = sim_.scheduler().status();
    return {status, status.ok() ? "" : StrCat(story_, sim_.Describe()), sim_.acknowledged()};
  }

 private:
  ControlSim& control() { return sim_.control(); }
  int members() { return control().members(); }
  int spare() { return members(); }
  int shard_size() { return control().options().shard_size; }
  int shards() { return members() / shard_size(); }
  int Draw(int count) { return static_cast<int>(random_.Below(static_cast<uint64_t>(count))); }
  void Record(const std::string& line) { story_ += StrCat(line, "\n"); }

  // Fails the run unless `done` becomes true in time.
  bool Await(const std::string& what, absl::Duration within, const std::function<bool()>& done) {
    if (sim_.scheduler().RunUntil(done, within, kSearchPoll)) return true;
    sim_.scheduler().Fail(StrCat("not within ", absl::FormatDuration(within), ": ", what));
    return false;
  }

  // The host that serves each shard with at least `copies`. Absent if a shard has none.
  std::optional<std::vector<int>> Primaries(int copies = 1) {
    std::vector<int> primaries;
    for (const slots::ShardId& shard : shard_ids_) {
      const int host = sim_.Serving(shard);
      if (host < 0 || sim_.in_sync(host).copies() < copies) return std::nullopt;
      primaries.push_back(host);
    }
    return primaries;
  }

  bool IsWhole() {
    const std::optional<std::vector<int>> primaries = Primaries(shard_size());
    return primaries.has_value() && std::ranges::all_of(*primaries, [this](int host) {
             return sim_.in_sync(host).decided().synced;
           });
  }

  // The members whose process was never disturbed, or has restarted, have one map.
  bool Agree() {
    std::set<uint64_t> sequences;
    for (int host = 0; host < members(); ++host) {
      if (!away_.contains(host)) sequences.insert(control().picture(host).map->version().sequence);
    }
    return sequences.size() == 1;
  }

  // Leaves a healthy cluster, and folders that are some entries older than its ledger.
  bool Prepare() {
    sim_.scheduler().RunFor(absl::Seconds(1));
    for (const slots::ShardInfo& shard : control().node(0)->map().data().shards) {
      shard_ids_.push_back(shard.id);
    }
    if (!Await("the cluster forms", kEventually, [this] { return IsWhole(); })) return false;
    sim_.BeginLoad(kRequestsPerHost * members());
    sim_.scheduler().RunFor(kSearchTimeout);
    for (int host = 0; host < members(); ++host) folders_.push_back(sim_.CopyFolder(host));
    control().Label(Draw(members()), {.human_name = "later"});
    sim_.scheduler().RunFor(kSearchTimeout * (0.2 + random_.Fraction() / 10));
    for (int host = 0; host < members(); ++host) {
      if (control().node(host)->ledger().is_voter()) voters_.push_back(host);
      if (control().node(host)->ledger().leadership().settled) leader_ = host;
    }
    return true;
  }

  std::vector<SearchedFault> ChooseFaults() {
    std::vector<SearchedFault> faults = options_.faults;
    const size_t count = faults.empty() ? 1 + random_.Below(2) : faults.size();
    while (faults.size() < count) {
      const auto fault =
          static_cast<SearchedFault>(Draw(static_cast<int>(SearchedFault::kLast) + 1));
      if (!std::ranges::contains(faults, fault)) faults.push_back(fault);
    }
    single_ = count == 1;
    return faults;
  }

  // Each shard keeps one undisturbed process, because a write survives only with one (SAFETY 18).
  bool Disturb(int host) {
    const int first = host / shard_size() * shard_size();
    const auto disturbed =
        std::distance(disturbed_.lower_bound(first), disturbed_.lower_bound(first + shard_size()));
    return disturbed + 1 < shard_size() && disturbed_.insert(host).second;
  }

  void Kill(int host) {
    if (!Disturb(host)) return;
    Record(StrCat("host ", host, " dies"));
    away_.insert(host);
    control().hosts().Crash(host);
  }

  void CutLink(int one) {
    const int other = (one + 1 + Draw(members() - 1)) % members();
    const int ways = 1 + Draw(3);
    Record(StrCat("link ", one, " - ", other, " breaks, ways ", ways));
    if ((ways & 1) != 0) control().links().Cut(one, other);
    if ((ways & 2) != 0) control().links().Cut(other, one);
    ++cut_links_;
  }

  void KillPrimaries() {
    std::vector<int> numbers(static_cast<size_t>(shards()));
    std::iota(numbers.begin(), numbers.end(), 0);
    for (int left = shards(); left > shards() - (shards() - 1) / 2; --left) {
      const auto drawn = numbers.begin() + Draw(left);
      Kill(*drawn * shard_size());
      numbers.erase(drawn);
    }
  }

  void InjectAt(int host, SearchedFault fault) {
    if (!Disturb(host)) return;
    if (fault == SearchedFault::kDuplicate) {
      Record(StrCat("a copy of host ", host, " starts"));
      sim_.PutFolder(spare(), folders_[host]);
      return control().hosts().Start(spare());
    }
    if (fault == SearchedFault::kStuckEngine) {
      Record(StrCat("the engine of host ", host, " hangs"));
      away_.insert(host);
      return control().SetEngineSilent(host, true);
    }
    control().hosts().Crash(host);
    if (fault == SearchedFault::kRollback) {
      Record(StrCat("host ", host, " is rolled back"));
      sim_.PutFolder(host, folders_[host]);
      rolled_back_ = host;
      return control().CrashFor(host, absl::Seconds(random_.Fraction()));
    }
    Record(StrCat("host ", host, " gets a wrong secret"));
    away_.insert(host);
    control().SetWrongSecret(host, true);
    control().hosts().Start(host);
    wrong_secret_ = host;
  }

  void WorsenDisks(SearchedFault fault) {
    if (fault == SearchedFault::kSlowDisks) {
      Record("all disks are slow");
      slow_disks_ = true;
      for (int host = 0; host < members(); ++host)
        control().SlowDisk(host, absl::Seconds(2 * random_.Fraction()));
    } else {
      const int host = random_.Percent(50) ? leader_ : Draw(members());
      const bool full = fault == SearchedFault::kFullDisk;
      Record(StrCat("the disk of host ", host, full ? " is full" : " hangs"));
      unwritable_.insert(host);
      full ? control().FillDisk(host, true) : control().SlowDisk(host, absl::InfiniteDuration());
    }
    control().Label(Draw(members()), {.human_name = "needs-the-disks"});
  }

  void Starve() {
    const absl::Duration cycle = kSearchTimeout * (0.05 + 0.2 * random_.Fraction());
    const bool all = random_.Percent(40);
    const int one = random_.Percent(50) ? leader_ : Draw(members());
    Record(StrCat(all ? "each host" : StrCat("host ", one), " starves in cycles of ",
                  absl::FormatDuration(cycle)));
    for (int host = 0; host < members(); ++host) {
      if (all || host == one) control().hosts().Starve(host, cycle);
    }
  }

  void Inject(SearchedFault fault) {
    switch (fault) {
      case SearchedFault::kLeaderLink:
        return CutLink(leader_);
      case SearchedFault::kAnyLink:
        return CutLink(Draw(members()));
      case SearchedFault::kManyLinks:
        for (int count = 2 + Draw(3 * members()); count > 0; --count) CutLink(Draw(members()));
        return;
      case SearchedFault::kPrimaries:
        return KillPrimaries();
      case SearchedFault::kReplicas:
        for (int host = 0; host < members(); ++host) {
          if (host % shard_size() != 0) Kill(host);
        }
        return;
      case SearchedFault::kDuplicate:
      case SearchedFault::kRollback:
      case SearchedFault::kWrongSecret:
      case SearchedFault::kStuckEngine:
        return InjectAt(Draw(members()), fault);
      case SearchedFault::kSlowDisks:
      case SearchedFault::kHangingDisk:
      case SearchedFault::kFullDisk:
        return WorsenDisks(fault);
      case SearchedFault::kStarved:
        return Starve();
    }
  }

  // One fault never stops the cluster. Two do not if a majority of the voters keeps its ledgers,
  // and if a third member is there for a detour.
  bool MustServe() {
    if (cut_links_ > 1) return false;
    const auto intact = [this](int host) {
      return !away_.contains(host) && host != rolled_back_ && !unwritable_.contains(host);
    };
    const auto voters = static_cast<size_t>(std::ranges::count_if(voters_, intact));
    return single_ || voters >= voters_.size() / 2 + 1 + static_cast<size_t>(cut_links_);
  }

  void CheckService() {
    const bool only_a_link = single_ && cut_links_ == 1;
    sim_.scheduler().RunFor(kSearchTimeout * (only_a_link ? 3 : 5));
    if (slow_disks_ && !single_) sim_.scheduler().RunFor(kEventually);
    const std::optional<std::vector<int>> primaries = Primaries();
    if (!MustServe()) return;
    if (!primaries.has_value()) return sim_.scheduler().Fail("a shard does not serve");
    if (wrong_secret_ >= 0) {
      control().RecoverQuorum(wrong_secret_, [this](const absl::Status& status) {
        if (status.ok()) sim_.scheduler().Fail("a member with a wrong secret recovers the quorum");
      });
    }
    const auto changed = [&] { return Primaries() != primaries; };
    if (sim_.scheduler().RunUntil(changed, 3 * kSearchTimeout, kSearchPoll)) {
      return sim_.scheduler().Fail("a shard stops or changes its primary while the faults last");
    }
    Await("the running members have one map", kSearchTimeout, [this] { return Agree(); });
  }

  void Heal() {
    control().links().HealAll();
    for (int host = 0; host < members(); ++host) {
      control().SlowDisk(host, absl::ZeroDuration());
      control().FillDisk(host, false);
      control().hosts().Starve(host, absl::ZeroDuration());
    }
    for (const int host : std::exchange(away_, {})) {
      control().SetEngineSilent(host, false);
      if (host == wrong_secret_) control().hosts().Crash(host);
      control().SetWrongSecret(host, false);
      control().hosts().Start(host);
    }
    const auto is_whole = [this] { return IsWhole(); };
    sim_.scheduler().RunFor(kSearchTimeout);
    if (!Await("the cluster recovers", kEventually, is_whole)) return;
    control().hosts().Crash(spare());
    if (!Await("the cluster settles", kEventually, [this] { return IsWhole() && Agree(); })) return;
    for (const int primary : Primaries().value_or(std::vector<int>())) sim_.CheckHistory(primary);
  }

  const FaultSearchOptions options_;
  SyncedSim sim_;
  sim::Random random_;
  std::string story_;

  // Before the faults.
  std::vector<slots::ShardId> shard_ids_;
  std::vector<SyncedSim::Folder> folders_;  // By host.
  std::vector<int> voters_;
  int leader_ = 0;

  bool single_ = false;       // There is only one fault.
  std::set<int> disturbed_;   // Hosts whose process has ended, hangs or has a duplicate.
  std::set<int> away_;        // Those that take no part until the faults end.
  std::set<int> unwritable_;  // Hosts whose disk hangs or is full.
  bool slow_disks_ = false;
  int cut_links_ = 0;
  int rolled_back_ = -1;
  int wrong_secret_ = -1;
};

}  // namespace

FaultSearchResult SearchFaults(const FaultSearchOptions& options) {
  return FaultSearch(options).Run();
}

}  // namespace slotmesh::node
