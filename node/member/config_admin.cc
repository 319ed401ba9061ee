#include "node/member/config_admin.h"

#include <utility>

#include "absl/strings/str_join.h"
#include "node/acl/password.h"
#include "node/cluster/shared/lockout.h"
#include "node/engine/access_control.h"
#include "node/member/member_settings.h"
#include "slots/base/strings.h"
#include "slots/encoding.h"

namespace slotmesh::node {
namespace {

using admin::ConfigReport;

constexpr absl::Duration kConfigAnswerMax = absl::Seconds(30);
constexpr absl::Duration kCloseBusMax = absl::Seconds(3);

std::string NameOfOrigin(SettingOrigin origin) {
  switch (origin) {
    case SettingOrigin::kDefault:
      return "default";
    case SettingOrigin::kFile:
      return "file";
    case SettingOrigin::kCluster:
      return "cluster";
    case SettingOrigin::kNode:
      break;
  }
  return "node";
}

void AddSettings(const ConfigStore& settings, const SharedConfig& shared, ConfigReport* report) {
  const std::string secret = settings.Get({"cluster-secret"}).front().second;
  for (const SettingState& state : settings.States()) {
    const Directive* const directive = FindDirective(state.name);
    ConfigReport::Setting& setting = report->settings.emplace_back(
        ConfigReport::Setting{.name = state.name,
                              .value = state.value,
                              .origin = NameOfOrigin(state.origin),
                              .shareable = state.shareable,
                              .shared = shared.Find(ConfigKind::kSetting, state.name) != nullptr,
                              .alias = directive == nullptr ? "" : std::string(directive->alias)});
    if (!state.sensitive || state.value.empty()) continue;
    setting.digest =
        static_cast<uint32_t>(slots::Checksum(HashOfPassword(StrCat(secret, "\n", state.value)))) |
        1;
    setting.value.clear();
  }
  for (const auto& record : shared.OfKind(ConfigKind::kSetting)) {
    if (settings.StateOf(record->key.name).has_value()) continue;
    report->settings.push_back({.name = record->key.name, .shareable = true, .shared = true});
  }
}

void AddUsers(const AccessControl& access, ConfigReport* report) {
  for (const auto& [name, user] : access.users().all()) {
    report->users.push_back({.name = name,
                             .rules = absl::StrJoin(RulesWithoutPasswords(*user), " "),
                             .passwords = static_cast<uint32_t>(user->password_hashes().size()),
                             .shared = access.IsShared(name)});
  }
}

}  // namespace

template <typename Result>
Result ConfigAdmin::Await(std::function<void(EngineWaits::Callback<Result>)> begin,
                          absl::Duration timeout) {
  const auto post = [&](EngineWaits::Callback<Result> done) {
    env_.post([begin = std::move(begin), done = std::move(done)] { begin(done); });
  };
  std::optional<Result> result = waits_.Await<Result>(post, timeout);
  if (result.has_value()) return *std::move(result);
  if (waits_.stopped()) return absl::UnavailableError("the node is stopping");
  return absl::DeadlineExceededError("the node did not answer in time. A change may still happen");
}

absl::StatusOr<ConfigReport> ConfigAdmin::Report(bool with_users) {
  const auto gather = [this, with_users](const auto& done) {
    const ConfigFollower& follower = env_.config().follower();
    const ClusterPicture& picture = env_.state().picture();
    ConfigReport report;
    report.has_only_shared_password =
        !picture.config.behind && HasOnlySharedPassword(env_.engine.access);
    AddSettings(env_.settings, follower.applied(), &report);
    if (with_users) AddUsers(env_.engine.access, &report);
    for (const ledger::ModuleVersion& module : picture.decided->required_modules) {
      report.required_modules.push_back({module.name, module.version});
    }
    if (picture.config.behind)
      report.problems.emplace_back("the latest change: no member has sent it yet");
    for (const auto& [key, problem] : follower.problems()) {
      report.problems.push_back(StrCat(DescribeRecord(key), ": ", problem));
    }
    done(std::move(report));
  };
  return Await<absl::StatusOr<ConfigReport>>(gather, kConfigAnswerMax);
}

absl::StatusOr<SharedOutcome> ConfigAdmin::Change(std::vector<SharedEdit> edits) {
  const auto submit = [this, edits = std::move(edits)](const auto& done) {
    ReadClock(env_.engine);
    env_.config().Submit(edits, done);
  };
  auto outcome = Await<absl::StatusOr<SharedOutcome>>(submit, kConfigAnswerMax);
  // The change may have brought the first password. If this fails, the members agree later.
  if (outcome.ok()) Await<absl::Status>(env_.close_open_bus, kCloseBusMax).IgnoreError();
  return outcome;
}

absl::Status ConfigAdmin::AwaitApplied() {
  const auto poll = [this](const auto& done) {
    env_.config().AwaitApplied([done] { done(absl::OkStatus()); });
  };
  return Await<absl::Status>(poll, kConfigAnswerMax);
}

absl::Status ConfigAdmin::RequireModule(const ConfigReport::Module& module, bool released) {
  const ledger::ModuleRequired change{{module.name, module.version}, released};
  const auto propose = [this, change](const auto& done) {
    if (absl::Status known = env_.config().CheckProtocol(); !known.ok()) return done(known);
    env_.state().link().Propose(change, [this, done](const absl::Status& status) {
      if (!status.ok()) return done(status);
      env_.engine.all_nodes->AwaitMapKnown(env_.state().map().version(),
                                           [done] { done(absl::OkStatus()); });
    });
  };
  return Await<absl::Status>(propose, kConfigAnswerMax);
}

}  // namespace slotmesh::node
