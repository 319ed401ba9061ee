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
#include "node/config/user_limits.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// The value of ConfigRecord::request for the edit.
std::string DigestOfEdit(const SharedEdit& edit) {
  constexpr size_t kRequestDigits = 16;
  return HashOfPassword(absl::StrJoin(edit.words, "\n")).substr(0, kRequestDigits);
}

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
  absl::Status LimitUser(const SharedEdit& edit);
  absl::StatusOr<LimitsByUser> PutLimits(std::string_view user, std::string_view limits);
  absl::Status PutUser(const AclUser& user, std::string request = {});
  bool IsRepeated(ConfigKind kind, const SharedEdit& edit) const;
  absl::Status SetRole(const SharedEdit& edit);
  absl::Status DeleteRole(const SharedEdit& edit);
  absl::Status ResetRole(const std::string& name);
  absl::Status ImportUsers(const SharedEdit& edit);
  absl::Status SetSetting(const SharedEdit& edit);
  absl::Status SetPassword(const std::string& password);
  absl::Status ResetSetting(const std::string& given);
  absl::Status Clear();
  absl::Status StepRotation(const SharedEdit& edit);
  void ForgetOldDeletions(ConfigKind kind);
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
    case SharedEdit::Kind::kLimitUser:
      return LimitUser(edit);
    case SharedEdit::Kind::kSetRole:
      return SetRole(edit);
    case SharedEdit::Kind::kDeleteRole:
      return DeleteRole(edit);
    case SharedEdit::Kind::kResetRole:
      return ResetRole(edit.name);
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
  RecordedUser recorded = UserOfRecord(*record, access_.environment(), draft_.roles());
  if (recorded.problem.empty()) return std::move(recorded.user);
  return absl::FailedPreconditionError(
      StrCat("This node cannot change ", DescribeRecord(record->key), ": ", recorded.problem,
             ". Ask another node, or begin the rules with 'reset'"));
}

bool ChangePlanner::IsRepeated(ConfigKind kind, const SharedEdit& edit) const {
  const ConfigRecord* const record = draft_.Find(kind, edit.name);
  return edit.lenient && record != nullptr && record->request == DigestOfEdit(edit) &&
         now_ms_ < record->changed_ms + kRepeatedEditMillis;
}

// A shared user must have the same rights on every node, so its roles become the cluster's too.
absl::Status ChangePlanner::PutUser(const AclUser& user, std::string request) {
  for (const std::string& name : user.role_names()) {
    if (draft_.Find(ConfigKind::kRole, name) != nullptr) continue;
    const auto role = draft_.roles().find(name);
    if (role == draft_.roles().end()) {
      return absl::FailedPreconditionError(
          StrCat("The user has the deleted role '", name, "'. Add the rule 'resetroles'"));
    }
    draft_.PutRole(AclUser(role->second));
  }
  draft_.PutUser(user, std::move(request));
  return absl::OkStatus();
}

absl::Status ChangePlanner::SetUser(const SharedEdit& edit) {
  if (!IsUserName(edit.name))
    return absl::InvalidArgumentError("Usernames can't contain spaces or null characters");
  if (IsRepeated(ConfigKind::kUser, edit)) return absl::OkStatus();
  absl::StatusOr<AclUser> user = UserToChange(edit);
  if (user.ok())
    user = WithRules(*user, std::vector<std::string_view>(edit.words.begin(), edit.words.end()),
                     draft_.roles());
  if (!user.ok()) return user.status();
  planned_.outcome.user_rules = absl::StrJoin(RulesWithoutPasswords(*user), " ");
  planned_.outcome.user_passwords = static_cast<uint32_t>(user->password_hashes().size());
  planned_.outcome.created_user = draft_.User(edit.name) == nullptr;
  RETURN_IF_ERROR(PutUser(*user, DigestOfEdit(edit)));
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
  planned_.outcome.deleted += exists ? 1 : 0;
  if (exists || IsUserName(edit.name)) draft_.DeleteUser(edit.name);
  if (draft_.Find(ConfigKind::kSetting, kUserLimitsDirective) == nullptr) return absl::OkStatus();
  return PutLimits(edit.name, kNoLimits).status();
}

absl::Status ChangePlanner::LimitUser(const SharedEdit& edit) {
  if (!input_.shares_limits) {
    return absl::FailedPreconditionError(
        "A member runs an older version of slotmesh, which cannot limit users. Upgrade or remove "
        "it first");
  }
  // The limits of a user that the nodes' files no longer have can still be removed.
  if (draft_.User(edit.name) == nullptr && edit.value != kNoLimits)
    return absl::NotFoundError(StrCat("there is no user '", edit.name, "'"));
  ASSIGN_OR_RETURN(const LimitsByUser all, PutLimits(edit.name, edit.value));
  planned_.outcome.notes.push_back(DescribeLimits(all, edit.name));
  return absl::OkStatus();
}

// The limits of all users are one setting. Without a shared value, it starts from this node's own.
absl::StatusOr<LimitsByUser> ChangePlanner::PutLimits(std::string_view user,
                                                      std::string_view limits) {
  ASSIGN_OR_RETURN(LimitsByUser all,
                   ValueWithLimits(draft_.Setting(kUserLimitsDirective), user, limits));
  draft_.Write({{ConfigKind::kSetting, std::string(kUserLimitsDirective)}, LimitsValue(all)});
  return all;
}

absl::Status ChangePlanner::ResetUser(const std::string& name) {
  if (!access_.IsShared(name))
    return absl::NotFoundError(StrCat("the cluster does not decide about a user '", name, "'"));
  draft_.ResetUser(name);
  if (name == kDefaultUserName) draft_.Erase(ConfigKind::kSetting, kRequirepass);
  return absl::OkStatus();
}

absl::Status ChangePlanner::SetRole(const SharedEdit& edit) {
  RETURN_IF_ERROR(CheckRoleName(edit.name));
  if (IsRepeated(ConfigKind::kRole, edit)) return absl::OkStatus();
  if (const ConfigRecord* const record = draft_.Find(ConfigKind::kRole, edit.name)) {
    const std::string problem = UserOfRecord(*record, access_.environment()).problem;
    if (!problem.empty()) {
      return absl::FailedPreconditionError(
          StrCat("This node cannot change ", DescribeRecord(record->key), ": ", problem,
                 ". Ask another node, or replace the role with 'slotmesh users import'"));
    }
  }
  const auto old = draft_.roles().find(edit.name);
  const std::vector<std::string_view> rules(edit.words.begin(), edit.words.end());
  ASSIGN_OR_RETURN(
      const AclUser role,
      WithRules(old != draft_.roles().end() ? old->second
                                            : AclUser::Role(edit.name, access_.environment()),
                rules));
  draft_.PutRole(role, DigestOfEdit(edit));
  return absl::OkStatus();
}

absl::Status ChangePlanner::DeleteRole(const SharedEdit& edit) {
  const bool exists = draft_.roles().contains(edit.name);
  if (!exists && !edit.lenient && draft_.Find(ConfigKind::kDeletedRole, edit.name) == nullptr)
    return absl::NotFoundError(StrCat("there is no role '", edit.name, "'"));
  if (exists && !draft_.HoldersOf(edit.name).empty()) return RoleInUseError(edit.name);
  planned_.outcome.deleted += exists ? 1 : 0;
  if (CheckRoleName(edit.name).ok()) draft_.DeleteRole(edit.name);
  return absl::OkStatus();
}

absl::Status ChangePlanner::ResetRole(const std::string& name) {
  if (!access_.IsSharedRole(name))
    return absl::NotFoundError(StrCat("the cluster does not decide about a role '", name, "'"));
  for (const std::string& holder : draft_.HoldersOf(name)) {
    if (draft_.Find(ConfigKind::kUser, holder) != nullptr) return RoleInUseError(name);
  }
  draft_.ResetRole(name);
  return absl::OkStatus();
}

absl::Status ChangePlanner::ImportUsers(const SharedEdit& edit) {
  ASSIGN_OR_RETURN(const AclDefinitions read,
                   ReadUsers(edit.value, edit.name, access_.environment(), draft_.roles()));
  if (read.users.empty() && read.roles.empty())
    return absl::InvalidArgumentError(StrCat(edit.name, " has no line with a user"));
  for (const auto& [name, role] : read.roles) draft_.PutRole(role);
  for (const AclUser& user : read.users) {
    RETURN_IF_ERROR(PutUser(user));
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
    if (kind == ConfigKind::kRole || kind == ConfigKind::kDeletedRole) draft_.ResetRole(name);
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

void ChangePlanner::ForgetOldDeletions(ConfigKind kind) {
  const SharedConfig::Records stored = input_.stored.OfKind(kind);
  if (stored.size() <= kDeletedUsersMax) return;
  std::vector<const ConfigRecord*> oldest;
  for (const auto& record : stored) {
    // A deletion that hides a user or role of this node's files is still needed.
    const std::string& name = record->key.name;
    const bool hides = kind == ConfigKind::kDeletedUser ? access_.FindOwn(name) != nullptr
                                                        : access_.own_roles().contains(name);
    if (!hides) oldest.push_back(record.get());
  }
  std::ranges::sort(oldest, {}, &ConfigRecord::changed_ms);
  oldest.resize(std::min(oldest.size(), stored.size() - kDeletedUsersMax));
  for (const ConfigRecord* record : oldest) {
    // The edits may have written the record again.
    if (draft_.Find(kind, record->key.name) == record) draft_.Erase(kind, record->key.name);
  }
}

void ChangePlanner::NoteHiddenUsers() {
  std::vector<std::string> names;
  for (const auto& [name, user] : draft_.touched_users()) {
    const AclUser* const own = access_.FindOwn(name);
    if (own == nullptr || !user.has_value() || access_.IsShared(name)) continue;
    if (draft_.Find(ConfigKind::kUser, name) == nullptr) continue;  // Only its role has changed.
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
  absl::Status safe = CheckLockout(input_.engine, before_, draft_, input_.has_replicas);
  if (!safe.ok()) return safe;
  if (planned_.clears) return std::move(planned_);
  const auto is_role = [](const ConfigRecord& record) {
    return record.key.kind == ConfigKind::kRole || record.key.kind == ConfigKind::kDeletedRole;
  };
  // A user can only have roles that are shared, so this also keeps `role=` from older members.
  if (std::ranges::any_of(draft_.ToChange().written, is_role)) {
    if (!input_.shares_roles) {
      return absl::FailedPreconditionError(
          "A member runs an older version of slotmesh, which has no roles. Upgrade or remove it "
          "first");
    }
    ForgetOldDeletions(ConfigKind::kDeletedRole);
  }
  if (!draft_.touched_users().empty()) ForgetOldDeletions(ConfigKind::kDeletedUser);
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
    absl::Status added = planner.Add(edit);
    if (!added.ok()) return added;
  }
  return planner.Finish();
}

}  // namespace slotmesh::node
