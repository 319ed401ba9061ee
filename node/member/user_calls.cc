#include "node/member/user_calls.h"

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "node/dispatch/request_checks.h"
#include "node/engine/access_control.h"
#include "node/engine/rights.h"
#include "node/resp/errors.h"
#include "node/threads/lazy_thread.h"
#include "slots/base/strings.h"

namespace slotmesh::node {

namespace {

bool ActsAsAdministrator(const Engine& engine, const Client& client) {
  return client.user == nullptr || IsAdministrator(engine, *client.user);
}

}  // namespace

// Passes the replies of one RPC from its thread to the engine thread.
class UserCalls::Call {
 public:
  // `args` are those of SERVERADMIN CALL.
  Call(UserCalls& owner, const Client& client, Args args, std::vector<std::string> rights)
      : client_id(client.id()),
        rights(std::move(rights)),
        owner_(owner),
        method_(args[2]),
        request_(args[4]),
        caller_{.actor = {std::string(AccessControl::NameOf(client)), client.address},
                .subcommand = std::string(args[3]),
                .is_administrator = ActsAsAdministrator(owner.env_.engine, client),
                .has_gone = [this] { return IsClosed(); },
                .send = [this](std::string reply) { return Add(std::move(reply)); }} {
    if (!thread_.Start()) result_ = absl::ResourceExhaustedError("the node cannot start a thread");
  }
  ~Call() { Close(); }
  Call(const Call&) = delete;
  Call& operator=(const Call&) = delete;

  std::string_view user() const { return caller_.actor.user; }

  // Nobody reads a closed call any more.
  void Close() {
    const std::lock_guard<std::mutex> lock(mutex_);
    closed_ = true;
    has_room_.notify_all();
  }
  bool IsClosed() {
    const std::lock_guard<std::mutex> lock(mutex_);
    return closed_;
  }
  bool IsOver() {
    const std::lock_guard<std::mutex> lock(mutex_);
    return closed_ && result_.has_value();
  }
  bool HasNews() {
    const std::lock_guard<std::mutex> lock(mutex_);
    return !unread_.empty() || result_.has_value();
  }

  // Closes the call if the news include its result.
  void WriteNews(Client& client) {
    const std::lock_guard<std::mutex> lock(mutex_);
    client.reply().Array(2 + unread_.size());
    client.reply().Integer(result_.has_value() ? result_->raw_code() : -1);
    client.reply().Bulk(result_.has_value() ? ToStd(result_->message()) : "");
    for (const std::string& reply : std::exchange(unread_, {})) client.reply().Bulk(reply);
    unread_bytes_ = 0;
    closed_ |= result_.has_value();
    has_room_.notify_all();
  }

  // Only the engine thread uses these three.
  const uint64_t client_id;
  const std::vector<std::string> rights;
  BlockedClients::Ticket wait = 0;

 private:
  void Run() {
    absl::Status result = owner_.service_.Run(method_, request_, caller_);
    const std::lock_guard<std::mutex> lock(mutex_);
    result_ = std::move(result);
    Notify();
  }

  bool Add(std::string reply) {
    std::unique_lock<std::mutex> lock(mutex_);
    has_room_.wait(lock, [this] { return closed_ || unread_bytes_ < kUnreadBytesMax; });
    if (closed_) return false;
    if (unread_.empty()) Notify();
    unread_bytes_ += reply.size();
    unread_.push_back(std::move(reply));
    return true;
  }

  void Notify() {
    owner_.env_.executor.Post([&owner = owner_, id = client_id] { owner.Wake(id); });
  }

  UserCalls& owner_;
  const std::string method_;
  const std::string request_;
  const admin::AdminCaller caller_;
  std::mutex mutex_;  // Guards the fields up to `closed_`.
  std::condition_variable has_room_;
  std::vector<std::string> unread_;
  size_t unread_bytes_ = 0;
  std::optional<absl::Status> result_;
  bool closed_ = false;
  LazyThread thread_{[this] { Run(); }};  // Last, so that it is joined first.
};

namespace {

void ReplyWithoutCall(CommandContext& ctx, const absl::Status& status) {
  ctx.reply().Array(2);
  ctx.reply().Integer(status.raw_code());
  ctx.reply().Bulk(ToStd(status.message()));
}

// `right` is as in "config|get".
bool IsRenamed(const Engine& engine, std::string_view right) {
  const std::string_view name = right.substr(0, right.find('|'));
  return engine.registry.Find(name) != engine.registry.FindOriginal(name);
}

// Hiding CONFIG keeps the secret from users who may do everything, so they get no substitute.
bool IsKeptOut(const Engine& engine, const Client& client) {
  return IsRenamed(engine, "config") && ActsAsAdministrator(engine, client);
}

// Also records a denial in the ACL LOG.
absl::Status CheckRights(CommandContext& ctx, const std::vector<std::string>& rights) {
  const AclUser* const user = ctx.client().user.get();
  if (user == nullptr) return absl::OkStatus();
  std::string missing;
  for (const std::string& right : rights) {
    if (IsRenamed(ctx.engine(), right)) {
      return absl::PermissionDeniedError(
          StrCat("rename-command hides ", right, ", so this needs the cluster's secret"));
    }
    if (HasRight(ctx.engine(), *user, right)) continue;
    ctx.engine().access.Report(
        &ctx.client(), {.denial = AclDenial::kCommand, .object = right, .user = user->name()});
    absl::StrAppend(&missing, " +", right);
  }
  if (missing.empty()) return absl::OkStatus();
  return absl::PermissionDeniedError(
      StrCat("the user '", user->name(), "' may not do this: it lacks", missing));
}

// The rows have Flag::kNoAuth only so that no ACL rule has to name them.
bool MayCall(CommandContext& ctx) {
  if (NeedsLogin(ctx.engine(), ctx.client(), /*command=*/nullptr)) {
    ctx.reply().Error(errors::kNoAuth);
  } else if (IsKeptOut(ctx.engine(), ctx.client())) {
    ctx.reply().Error("NOPERM rename-command hides CONFIG, so an administrator needs the secret");
  } else if (!ctx.may_block()) {
    ctx.reply().Error("ERR SERVERADMIN needs a client that can wait");
  } else {
    return true;
  }
  return false;
}

void UserCallStart(CommandContext& ctx, Args args) {
  ctx.Redact(4);
  if (MayCall(ctx)) ctx.family<UserCalls>().Start(ctx, args);
}

void UserCallNext(CommandContext& ctx, Args) {
  if (MayCall(ctx)) ctx.family<UserCalls>().Next(ctx);
}

void UserCallWhoAmI(CommandContext& ctx, Args) {
  if (MayCall(ctx)) ctx.reply().Bulk(AccessControl::NameOf(ctx.client()));
}

constexpr Flag kUserCallFlags =
    Flag::kAdmin | Flag::kNoAuth | Flag::kNoScript | Flag::kNoMulti | Flag::kStale | Flag::kLoading;

constexpr CommandSpec kUserCallSubcommands[] = {
    {.name = "call",
     .handler = &UserCallStart,
     .arity = Arity::Exactly(5),
     .flags = kUserCallFlags,
     .group = "cluster",
     .since = "8.8.0",
     .summary = "Starts a request of the tool, if the user has the rights that it needs.",
     .complexity = "Depends on the request.",
     .arguments = "method:string subcommand:string request:string"},
    {.name = "next",
     .handler = &UserCallNext,
     .arity = Arity::Exactly(2),
     .flags = kUserCallFlags,
     .group = "cluster",
     .since = "8.8.0",
     .summary = "The next replies to the connection's request.",
     .complexity = "O(N) for the N bytes of the replies"},
    {.name = "whoami",
     .handler = &UserCallWhoAmI,
     .arity = Arity::Exactly(2),
     .flags = kUserCallFlags,
     .group = "cluster",
     .since = "8.8.0",
     .summary = "The user as which the connection's requests run.",
     .complexity = "O(1)"},
};

constexpr CommandSpec kUserCallRows[] = {{
    .name = "serveradmin",
    .arity = Arity::AtLeast(2),
    .place = CommandPlace::kNotOnSinglePort,
    .group = "cluster",
    .since = "8.8.0",
    .summary = "The commands by which the tool acts as a user, without the cluster's secret.",
    .complexity = "Depends on the subcommand.",
    .subcommands = kUserCallSubcommands,
}};
static_assert(AllValid(kUserCallRows));

}  // namespace

UserCalls::UserCalls(const MemberEnvironment& env, admin::AdminService& service)
    : env_(env), service_(service) {}
UserCalls::~UserCalls() = default;

void UserCalls::Start(CommandContext& ctx, Args args) {
  if (Call* const earlier = Find(ctx.client().id())) earlier->Close();
  Tick();
  auto rights = admin::RightsFor(args[2], std::string(args[4]));
  absl::Status allowed = rights.ok() ? CheckRights(ctx, *rights) : rights.status();
  const size_t own = std::ranges::count(calls_, AccessControl::NameOf(ctx.client()), &Call::user);
  if (calls_.size() >= kCallsMax || own >= kCallsOfOneUserMax)
    allowed.Update(absl::ResourceExhaustedError("too many administrative calls at a time"));
  if (!allowed.ok()) return ReplyWithoutCall(ctx, allowed);
  calls_.push_back(std::make_unique<Call>(*this, ctx.client(), args, *std::move(rights)));
  Next(ctx);
}

void UserCalls::Next(CommandContext& ctx) {
  Call* const call = Find(ctx.client().id());
  if (call == nullptr) return ctx.reply().Error("ERR this connection has no running call");
  if (const absl::Status allowed = CheckRights(ctx, call->rights); !allowed.ok()) {
    call->Close();
    return ReplyWithoutCall(ctx, allowed);
  }
  if (call->HasNews()) return call->WriteNews(ctx.client());
  // Nothing closes the call while its client waits.
  call->wait = env_.engine.blocked.Block(ctx.client(), env_.engine.now_ms + kWaitMillis,
                                         [call](Client& client) { call->WriteNews(client); });
}

void UserCalls::Tick() {
  for (const auto& call : calls_) {
    const bool waits = env_.engine.blocked.Contains(call->wait);
    if (!waits && env_.clients.Find(call->client_id) == nullptr) call->Close();
  }
  std::erase_if(calls_, [](const auto& call) { return call->IsOver(); });
}

void UserCalls::Stop() {
  for (const auto& call : calls_) env_.engine.blocked.Withdraw(call->wait);
  calls_.clear();
}

UserCalls::Call* UserCalls::Find(uint64_t client_id) {
  for (const auto& call : calls_) {
    if (call->client_id == client_id && !call->IsClosed()) return call.get();
  }
  return nullptr;
}

void UserCalls::Wake(uint64_t client_id) {
  Call* const call = Find(client_id);
  if (call == nullptr || !call->HasNews()) return;
  env_.engine.blocked.Complete(call->wait, [call](Client& client) { call->WriteNews(client); });
}

absl::Span<const CommandSpec> UserCallCommands() { return kUserCallRows; }

}  // namespace slotmesh::node
