#include "node/cluster/shared/member_config.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_join.h"
#include "node/cluster/link/decision_status.h"
#include "node/cluster/link/rotated_secret.h"
#include "node/config/user_limits.h"
#include "node/engine/single_port.h"
#include "node/types/extension_type.h"
#include "slots/base/strings.h"
#include "slots/ledger/required_modules.h"

namespace slotmesh::node {
namespace {

constexpr int64_t kReportRetryMillis = 500;
constexpr int64_t kInspectFilesMillis = 2000;
constexpr int64_t kEraseOrphansMillis = 1000;

bool HasReplicas(const slots::SlotMap& map) {
  return std::ranges::any_of(map.data().shards,
                             [](const slots::ShardInfo& shard) { return !shard.replicas.empty(); });
}

}  // namespace

MemberConfig::MemberConfig(Dependencies dependencies)
    : deps_(std::move(dependencies)),
      follower_(deps_.engine, deps_.settings, deps_.log),
      indexes_(deps_.engine.keyspace.index_records()),
      poll_(deps_.state, deps_.nodes, follower_, deps_.engine.clock) {}

void MemberConfig::Start(bool has_current_aof) {
  files_.emplace(deps_.settings, deps_.engine.access.environment());
  follower_.Start(deps_.state.picture().config, has_current_aof);
  indexes_.Follow(deps_.state.picture(), deps_.engine.clock.MonotonicNanos());
}

void MemberConfig::OnLoaded() {
  follower_.OnLoaded();
  Step();
}

void MemberConfig::Step() {
  if (deps_.engine.script != nullptr) return;
  const ConfigState& config = deps_.state.picture().config;
  const int64_t now_ns = deps_.engine.clock.MonotonicNanos();
  follower_.Follow(config, gate_.Step({.config = config,
                                       .has_map = deps_.state.self() != nullptr,
                                       .formed = deps_.engine.single_port->IsInFormedCluster(),
                                       .now_ns = now_ns}));
  // Before Start(), an index would keep a search module from loading.
  if (files_.has_value()) indexes_.Follow(deps_.state.picture(), now_ns);
  EraseOrphanedIndexes(now_ns);
  InspectFiles(now_ns);
  FollowModules();
  while (!proposing_ && !waiting_.empty() && ProposeFirst()) {
  }
}

bool MemberConfig::SharesPassword() const {
  const AccessControl& access = deps_.engine.access;
  return access.IsShared(kDefaultUserName) && access.default_needs_login() && !follower_.locked() &&
         !deps_.state.picture().config.inherited;
}

void MemberConfig::OnPasswordNotice() {
  gate_.OnPasswordNotice();
  Step();
}

// A node without a map may have an old state, which newer files would seem to contradict.
void MemberConfig::InspectFiles(int64_t now_ns) {
  if (!files_.has_value() || deps_.state.self() == nullptr) return;
  const SharedConfig& shared = follower_.applied();
  const std::optional<bool> edited = files_->Refresh();
  if (edited.value_or(false)) inspected_.reset();
  // An operator may have updated the files just before the change, so an earlier read is no use.
  const bool outdated = read_under_ != shared.digest();
  if ((outdated || (!shared.empty() && now_ns >= inspect_at_ns_)) && files_->BeginRead()) {
    inspect_at_ns_ = now_ns + kInspectFilesMillis * kNanosPerMilli;
    read_under_ = shared.digest();
  }
  if (outdated || !edited.has_value()) return;
  if (std::exchange(inspected_, shared.digest()) == shared.digest()) return;
  const RotatedSecret rotated =
      RotatedSecret::For(deps_.state.picture().config, deps_.engine.config.cluster_secret);
  const FileConflicts before = std::exchange(
      conflicts_,
      FindFileConflicts(files_->secret(), files_->users(), rotated, deps_.engine.access));
  CheckFileRoles(files_->roles(), deps_.engine.access, &conflicts_);
  CheckPrimaryAuth(files_->primaryauth(), deps_.engine.config, deps_.engine.access, &conflicts_);
  for (const std::string& conflict : conflicts_.descriptions) {
    if (std::ranges::contains(before.descriptions, conflict)) continue;
    deps_.log.Warning(StrCat("This node has not applied ", conflict,
                             ". Update the files, because they apply if it loses its directory."));
  }
}

void MemberConfig::FollowModules() {
  const ledger::View& view = *deps_.state.picture().decided;
  if (view.required_modules.empty() && follower_.applied().empty()) return;
  std::vector<ledger::ModuleVersion> loaded = deps_.loaded_modules();
  const uint64_t commands = deps_.engine.registry.version();
  if (std::exchange(registry_version_, commands) != commands || loaded != modules_) {
    modules_ = std::move(loaded);
    follower_.OnModulesChanged();
  }
  const ledger::NodeBoot self{deps_.state.self_id(), deps_.state.link().boot()};
  const ledger::ModulesReported* const report = ledger::FindModuleReport(view, self.node);
  if (view.required_modules.empty() || view.BootOf(self.node) != self.boot || reporting_ ||
      (report != nullptr && report->modules == modules_) || deps_.engine.now_ms < report_at_ms_) {
    return;
  }
  reporting_ = true;
  deps_.state.link().Propose(ledger::ModulesReported{self, modules_},
                             [this](const absl::Status& status) {
                               reporting_ = false;
                               if (!status.ok())
                                 report_at_ms_ = deps_.engine.now_ms + kReportRetryMillis;
                             });
}

absl::Status MemberConfig::CheckProtocol() const {
  if (deps_.state.picture().protocol >= ledger::kSharedConfigSince) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "A member runs an older version of slotmesh, which cannot share users, settings or required "
      "modules. Upgrade all members first. slotmesh nodes shows their versions");
}

void MemberConfig::EraseOrphanedIndexes(int64_t now_ns) {
  const bool leads = deps_.state.picture().leader == deps_.state.self_id();
  if (!indexes_.has_orphans() || !leads || !waiting_.empty() || now_ns < erase_orphans_at_ns_)
    return;
  erase_orphans_at_ns_ = now_ns + kEraseOrphansMillis * kNanosPerMilli;
  waiting_.push_back({.done = [](const absl::StatusOr<SharedOutcome>&) {},
                      .index_edit = [](DatabaseIndexes&) { return absl::OkStatus(); }});
}

void MemberConfig::Submit(std::vector<SharedEdit> edits, Done done) {
  Enqueue({std::move(edits), std::move(done)});
}

void MemberConfig::EditIndexes(int database, IndexEdit edit, Done done) {
  Enqueue({.done = std::move(done), .database = database, .index_edit = std::move(edit)});
}

void MemberConfig::Enqueue(Waiting change) {
  if (waiting_.size() >= kWaitingMax)
    return change.done(absl::ResourceExhaustedError(
        "Too many changes of indexes, users and settings are waiting"));
  waiting_.push_back(std::move(change));
  // Applying a change may close the caller's connection, which must not happen within its command.
  if (deps_.engine.running.client == nullptr) return Step();
  const bool current = deps_.state.picture().config.stored.get() == &follower_.applied();
  if (current && !proposing_ && waiting_.size() == 1) ProposeFirst();
}

void MemberConfig::AwaitApplied(std::function<void()> done) {
  if (deps_.state.picture().config.decided.is_zero()) {
    return deps_.nodes.AwaitMapKnown(deps_.state.map().version(), std::move(done));
  }
  poll_.Await(/*changed_ms=*/0, {}, [done = std::move(done)](const SharedOutcome&) { done(); });
}

void MemberConfig::FailFirst(const absl::Status& status) {
  const Done done = std::move(waiting_.front().done);
  waiting_.pop_front();
  done(status);
}

absl::StatusOr<PlannedChange> MemberConfig::Plan(const std::vector<SharedEdit>& edits,
                                                 bool is_current) const {
  const ClusterPicture& picture = deps_.state.picture();
  const PlanningInput input{.stored = *picture.config.stored,
                            .engine = deps_.engine,
                            .settings = deps_.settings,
                            .has_replicas = HasReplicas(*picture.map),
                            .draw_secret = deps_.draw_secret,
                            .is_current = is_current,
                            .shares_roles = picture.protocol >= kRolesProtocol,
                            .shares_limits = picture.protocol >= kUserLimitsProtocol};
  return PlanChange(input, edits);
}

absl::StatusOr<PlannedChange> MemberConfig::PlanFirst(bool is_current) {
  const Waiting& first = waiting_.front();
  if (first.index_edit == nullptr) return Plan(first.edits, is_current);
  const ClusterPicture& picture = deps_.state.picture();
  indexes_.Follow(picture, deps_.engine.clock.MonotonicNanos());
  absl::StatusOr<PlannedChange> planned = indexes_.Plan(first.database, first.index_edit);
  const bool writes = planned.ok() && !planned->change.written.empty();
  if (!writes || picture.protocol >= kExtensionTypesProtocol) return planned;
  return absl::FailedPreconditionError(
      "A member runs an older version of slotmesh, which cannot search. Upgrade or remove it "
      "first");
}

bool MemberConfig::ProposeFirst() {
  Waiting& first = waiting_.front();
  const ClusterPicture& picture = deps_.state.picture();
  const ConfigState& config = picture.config;
  const int64_t now_ns = deps_.engine.clock.MonotonicNanos();
  if (first.give_up_ns == 0) first.give_up_ns = now_ns + kGiveUpMillis * kNanosPerMilli;
  // Clearing is the way out if no member has the decided state any more.
  // That drops the indexes too, so a node that has some first gets time to catch up.
  const bool clears = first.edits.size() == 1 && first.edits[0].kind == SharedEdit::Kind::kClear &&
                      (config.stored->OfKind(ConfigKind::kIndex).empty() ||
                       first.give_up_ns - now_ns < kGiveUpMillis / 2 * kNanosPerMilli);
  const bool current =
      !config.behind && (config.inherited || config.stored->digest() == config.decided);
  absl::Status status = CheckProtocol();
  if (status.ok() && !picture.has_majority && !config.awaited) {
    status = NoMajorityError("Nothing was changed: no majority of the voters answers");
  }
  if (status.ok() && now_ns >= first.give_up_ns) {
    status = absl::AbortedError(
        "Nothing was changed: this node has not caught up with the other changes of users and "
        "settings. Try again");
  }
  if (status.ok() && !current && !clears) return false;
  absl::StatusOr<PlannedChange> planned = status.ok() ? PlanFirst(current) : status;
  if (!planned.ok()) {
    FailFirst(planned.status());
    return true;
  }
  proposing_ = true;
  const uint64_t changed_ms =
      planned->change.written.empty() ? 0 : planned->change.written[0].changed_ms;
  deps_.state.link().ChangeConfig(
      {.expected = config.decided, .change = std::move(planned->change), .clears = planned->clears},
      [this, expected = config.decided, changed_ms, outcome = std::move(planned->outcome)](
          const absl::Status& decided) { OnDecided(decided, expected, changed_ms, outcome); });
  return true;
}

void MemberConfig::OnDecided(const absl::Status& status, const ledger::ConfigDigest& expected,
                             uint64_t changed_ms, SharedOutcome outcome) {
  proposing_ = false;
  if (status.ok()) {
    if (const Waiting& own = waiting_.front(); own.index_edit != nullptr) {
      indexes_.Follow(deps_.state.picture(), deps_.engine.clock.MonotonicNanos());
      indexes_.TakeRepetition(own.database, own.index_edit);
    }
    Done done = std::move(waiting_.front().done);
    waiting_.pop_front();
    Step();
    return poll_.Await(changed_ms, std::move(outcome),
                       [this, done = std::move(done)](const SharedOutcome& confirmed) {
                         if (!confirmed.pending.empty()) {
                           deps_.log.Warning(
                               StrCat("These members have not confirmed a change of the "
                                      "cluster's indexes, users or settings yet: ",
                                      absl::StrJoin(confirmed.pending, ", ")));
                         }
                         done(confirmed);
                       });
  }
  // After an unknown outcome, the other digest may be this very change.
  const bool overtaken =
      absl::IsAborted(status) ||
      (!absl::IsUnavailable(status) && deps_.state.picture().config.decided != expected);
  if (!overtaken) FailFirst(status);
  deps_.state.Later([this] { Step(); });
}

}  // namespace slotmesh::node
