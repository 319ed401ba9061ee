#include "node/cluster/shared/change_planner.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/str_join.h"
#include "node/acl/password.h"
#include "node/acl/users_text.h"
#include "node/cluster/link/rotated_secret.h"
#include "node/cluster/shared/config_draft.h"
#include "node/cluster/shared/config_follower.h"
#include "node/cluster/shared/lockout.h"
#include "node/cluster/shared/secret_steps.h"
#include "node/cluster/shared/user_record.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

class ChangePlanner {
 public:
  explicit ChangePlanner(const PlanningInput& input)
      : input_(input),
        access_(input.engine.access),
        now_ms_(static_cast<uint64_t>(input.engine.now_ms)),
        before_(input.stored, access_, input.settings, now_ms_),
        draft_(before_) {}

  absl::Status Add(const SharedEdit& edit);
  absl::StatusOr<PlannedChange> Finish();

 private:
  absl::Status SetUser(const SharedEdit& edit);
  absl::StatusOr<AclUser> UserToChange(const SharedEdit& edit) const;
  absl::Status DeleteUser(const SharedEdit& edit);
  absl::Status ResetUser(const std::string& name);
  absl::Status ImportUsers(const SharedEdit& edit);
  absl::Status SetSetting(const SharedEdit& edit);
  absl::Status SetPassword(const std::string& password);
  absl::Status ResetSetting(const std::string& given);
  absl::Status Clear();
  absl::Status StepRotation(const SharedEdit& edit);
  void ForgetOldDeletions();
  void NoteHiddenUsers();

  const PlanningInput& input_;
  const AccessControl& access_;
  const uint64_t now_ms_;
  const ConfigDraft before_;
  ConfigDraft draft_;
  std::set<std::string> named_settings_;
  PlannedChange planned_;
};

absl::Status ChangePlanner::Add(const SharedEdit& edit) {
  switch (edit.kind) {
    case SharedEdit::Kind::kSetUser:
      return SetUser(edit);
    case SharedEdit::Kind::kDeleteUser:
      return DeleteUser(edit);
    case SharedEdit::Kind::kResetUser:
      return ResetUser(edit.name);
    case SharedEdit::Kind::kImportUsers:
      return ImportUsers(edit);
    case SharedEdit::Kind::kSetSetting:
      return SetSetting(edit);
    case SharedEdit::Kind::kResetSetting:
      return ResetSetting(edit.name);
    case SharedEdit::Kind::kClear:
      return Clear();
    case SharedEdit::Kind::kAcceptSecret:
    case SharedEdit::Kind::kProveSecret:
    case SharedEdit::Kind::kRetireSecret:
      break;
  }
  return StepRotation(edit);
}

// A user that only this node's files define becomes the cluster's, with the rules that it has here.
absl::StatusOr<AclUser> ChangePlanner::UserToChange(const SharedEdit& edit) const {
  const ConfigRecord* const record = draft_.Find(ConfigKind::kUser, edit.name);
  const bool resets = !edit.words.empty() && EqualsIgnoreCase(edit.words[0], "reset");
  if (record == nullptr || resets) {
    const AclUser* const own = draft_.User(edit.name);
    return own != nullptr ? *own : AclUser(edit.name, access_.environment());
  }
  RecordedUser recorded = UserOfRecord(*record, access_.environment());
  if (recorded.problem.empty()) return std::move(recorded.user);
  return absl::FailedPreconditionError(
      StrCat("This node cannot change ", DescribeRecord(record->key), ": ", recorded.problem,
             ". Ask another node, or begin the rules with 'reset'"));
}

absl::Status ChangePlanner::SetUser(const SharedEdit& edit) {
  if (!IsUserName(edit.name))
    return absl::InvalidArgumentError("Usernames can't contain spaces or null characters");
  constexpr size_t kRequestDigits = 16;
  const std::string request =
      HashOfPassword(absl::StrJoin(edit.words, "\n")).substr(0, kRequestDigits);
  const ConfigRecord* const record = draft_.Find(ConfigKind::kUser, edit.name);
  if (edit.lenient && record != nullptr && record->request == request &&
      now_ms_ < record->changed_ms + kRepeatedEditMillis) {
    return absl::OkStatus();
  }
  absl::StatusOr<AclUser> user = UserToChange(edit);
  if (user.ok())
    user = WithRules(*user, std::vector<std::string_view>(edit.words.begin(), edit.words.end()));
  if (!user.ok()) return user.status();
  planned_.outcome.user_rules = absl::StrJoin(RulesWithoutPasswords(*user), " ");
  planned_.outcome.user_passwords = static_cast<uint32_t>(user->password_hashes().size());
  planned_.outcome.created_user = draft_.User(edit.name) == nullptr;
  draft_.PutUser(*user, request);
  // The setting must not go on showing a password that no longer works.
  const ConfigRecord* const shown = draft_.Find(ConfigKind::kSetting, kRequirepass);
  if (edit.name == kDefaultUserName && shown != nullptr && !user->Accepts(shown->value)) {
    draft_.Erase(ConfigKind::kSetting, kRequirepass);
  }
  return absl::OkStatus();
}

absl::Status ChangePlanner::DeleteUser(const SharedEdit& edit) {
  if (edit.name == kDefaultUserName)
    return absl::InvalidArgumentError("The 'default' user cannot be removed");
  const bool exists = draft_.User(edit.name) != nullptr;
  if (!exists && !edit.lenient && draft_.Find(ConfigKind::kDeletedUser, edit.name) == nullptr) {
    return absl::NotFoundError(StrCat("there is no user '", edit.name, "'"));
  }
  planned_.outcome.deleted_users += exists ? 1 : 0;
  if (exists || IsUserName(edit.name)) draft_.DeleteUser(edit.name);
  return absl::OkStatus();
}

absl::Status ChangePlanner::ResetUser(const std::string& name) {
  if (!access_.IsShared(name))
    return absl::NotFoundError(StrCat("the cluster does not decide about a user '", name, "'"));
  draft_.ResetUser(name);
  if (name == kDefaultUserName) draft_.Erase(ConfigKind::kSetting, kRequirepass);
  return absl::OkStatus();
}

absl::Status ChangePlanner::ImportUsers(const SharedEdit& edit) {
  ASSIGN_OR_RETURN(const std::vector<AclUser> users,
                   ReadUsers(edit.value, edit.name, access_.environment()));
  if (users.empty())
    return absl::InvalidArgumentError(StrCat(edit.name, " has no line with a user"));
  for (const AclUser& user : users) {
    draft_.PutUser(user);
    if (user.name() == kDefaultUserName) draft_.Erase(ConfigKind::kSetting, kRequirepass);
  }
  return absl::OkStatus();
}

absl::Status ChangePlanner::SetSetting(const SharedEdit& edit) {
  ASSIGN_OR_RETURN(ConfigStore::NameValue setting,
                   input_.settings.CheckShared(edit.name, edit.value));
  const auto& [name, value] = setting;
  if (!named_settings_.insert(name).second)
    return absl::InvalidArgumentError(StrCat("'", edit.name, "' is given twice"));
  // An equal value is written again, so that it replaces a later CONFIG SET on any node.
  draft_.Write({{ConfigKind::kSetting, name}, value});
  return name == kRequirepass ? SetPassword(value) : absl::OkStatus();
}

// The replicas get the password too, if they log in as the default user or have none yet.
absl::Status ChangePlanner::SetPassword(const std::string& password) {
  const std::string user = draft_.Setting(kPrimaryuser);
  if ((user.empty() || user == kDefaultUserName || draft_.Setting(kPrimaryauth).empty()) &&
      !named_settings_.contains(std::string(kPrimaryauth))) {
    draft_.Write({{ConfigKind::kSetting, std::string(kPrimaryauth)}, password});
  }
  return SetUser({.name = std::string(kDefaultUserName),
                  .words = {"resetpass", password.empty() ? "nopass" : StrCat(">", password)}});
}

absl::Status ChangePlanner::ResetSetting(const std::string& given) {
  const std::optional<SettingState> state = input_.settings.StateOf(given);
  const std::string name = state.has_value() ? state->name : given;
  const ConfigRecord* const record = draft_.Find(ConfigKind::kSetting, name);
  if (record == nullptr && name == kRequirepass && access_.IsShared(kDefaultUserName)) {
    return absl::FailedPreconditionError(
        "the passwords of the user 'default' were set with 'slotmesh users'. Reset them with "
        "'slotmesh users reset default'");
  }
  if (record == nullptr) {
    if (state.has_value()) return absl::OkStatus();
    return absl::InvalidArgumentError(
        StrCat("there is no directive or module setting '", given, "'"));
  }
  if (name != kRequirepass) {
    draft_.Erase(ConfigKind::kSetting, name);
    return absl::OkStatus();
  }
  if (draft_.Setting(kPrimaryauth) == record->value)
    draft_.Erase(ConfigKind::kSetting, kPrimaryauth);
  return ResetUser(std::string(kDefaultUserName));
}

absl::Status ChangePlanner::Clear() {
  const RotatedSecret secret = RotatedSecret::In(input_.stored);
  const std::string& configured = input_.engine.config.cluster_secret;
  if (!secret.other().empty())
    return absl::FailedPreconditionError(
        "a rotation of the secret is unfinished: run 'slotmesh secret rotate' first");
  if (!configured.empty() && configured != input_.settings.Get({"cluster-secret"}).front().second) {
    return absl::FailedPreconditionError(
        "this node would return to a retired secret: put the current one into cluster-secret on "
        "every node, and restart them first");
  }
  const bool has_indexes = !input_.stored.OfKind(ConfigKind::kIndex).empty();
  planned_.clears = !has_indexes || !input_.is_current;
  if (has_indexes) {
    planned_.outcome.notes.emplace_back(
        planned_.clears
            ? "The search indexes are dropped too, because this node lacks their latest state."
            : "The search indexes remain. FT.DROPINDEX removes them.");
  }
  if (!input_.is_current) return absl::OkStatus();
  for (const auto& record : input_.stored.records()) {
    const auto& [kind, name] = record->key;
    if (kind == ConfigKind::kUser || kind == ConfigKind::kDeletedUser) draft_.ResetUser(name);
    if (kind != ConfigKind::kIndex) draft_.Erase(kind, name);
  }
  if (!HasOnlySharedPassword(access_)) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "this would admit clients without a password. Put the users into the nodes' files and "
      "restart "
      "the nodes first. To remove the password, run 'slotmesh users reset default'");
}

absl::Status ChangePlanner::StepRotation(const SharedEdit& edit) {
  const RotatedSecret before = RotatedSecret::In(input_.stored);
  ASSIGN_OR_RETURN(
      const RotatedSecret after,
      AfterSecretStep(before, edit, input_.settings.Get({"cluster-secret"}).front().second,
                      input_.draw_secret));
  planned_.outcome.secret = after.next.empty() ? after.current : after.next;
  if (after == before) return absl::OkStatus();
  for (ConfigRecord& record : after.ToRecords()) draft_.Write(std::move(record));
  return absl::OkStatus();
}

void ChangePlanner::ForgetOldDeletions() {
  const SharedConfig::Records stored = input_.stored.OfKind(ConfigKind::kDeletedUser);
  if (stored.size() <= kDeletedUsersMax) return;
  std::vector<const ConfigRecord*> oldest;
  for (const auto& record : stored) {
    // A deletion that hides a user of this node's files is still needed.
    if (access_.FindOwn(record->key.name) == nullptr) oldest.push_back(record.get());
  }
  std::ranges::sort(oldest, {}, &ConfigRecord::changed_ms);
  oldest.resize(std::min(oldest.size(), stored.size() - kDeletedUsersMax));
  for (const ConfigRecord* record : oldest) {
    if (!draft_.touched_users().contains(record->key.name))
      draft_.Erase(ConfigKind::kDeletedUser, record->key.name);
  }
}

void ChangePlanner::NoteHiddenUsers() {
  std::vector<std::string> names;
  for (const auto& [name, user] : draft_.touched_users()) {
    const AclUser* const own = access_.FindOwn(name);
    if (own == nullptr || !user.has_value() || access_.IsShared(name)) continue;
    const bool built_in = name == kDefaultUserName && !access_.default_needs_login();
    if (!built_in) names.push_back(name);
  }
  if (names.empty()) return;
  planned_.outcome.notes.push_back(
      StrCat("The nodes' files and ACL LOAD no longer count for ",
             DescribeRecord({ConfigKind::kUser, names[0]}),
             names.size() == 1 ? "" : StrCat(" and ", names.size() - 1, " more"),
             ". Make further changes with 'slotmesh users'."));
}

absl::StatusOr<PlannedChange> ChangePlanner::Finish() {
  const absl::Status safe = CheckLockout(input_.engine, before_, draft_, input_.has_replicas);
  if (!safe.ok()) return safe;
  if (planned_.clears) return std::move(planned_);
  if (!draft_.touched_users().empty()) ForgetOldDeletions();
  NoteHiddenUsers();
  planned_.change = draft_.ToChange();
  RETURN_IF_ERROR(CheckConfigSize(input_.stored, planned_.change));
  return std::move(planned_);
}

}  // namespace

absl::Status CheckConfigSize(const SharedConfig& stored, const ConfigChange& change) {
  if (std::max(stored.With(change, {}).bytes(), Encode(change).size()) <= kSharedConfigBytesMax)
    return absl::OkStatus();
  return absl::ResourceExhaustedError(
      StrCat("The cluster's indexes, users and settings would take more than ",
             kSharedConfigBytesMax >> 20, " MiB"));
}

absl::StatusOr<PlannedChange> PlanChange(const PlanningInput& input,
                                         std::span<const SharedEdit> edits) {
  ChangePlanner planner(input);
  for (const SharedEdit& edit : edits) {
    const absl::Status added = planner.Add(edit);
    if (!added.ok()) return added;
  }
  return planner.Finish();
}

}  // namespace slotmesh::node
