#include "admin/cli/change/stranded_keys.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "admin/cli/dry_run.h"
#include "admin/cli/render.h"
#include "admin/diagnosis/finding.h"
#include "admin/import/source.h"
#include "admin/resp/cause.h"
#include "admin/session/advice.h"
#include "admin/view/poll.h"
#include "node/resp/errors.h"
#include "node/resp/split_args.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/slot_set.h"
#include "slots/whole_slots.h"

namespace slotmesh::admin {
namespace {

constexpr size_t kStrandedNamesAtOnce = 1000;
// The holder may learn a moment later that another node has closed a slot.
constexpr absl::Duration kOpenSlotsWait = absl::Seconds(2);
constexpr absl::Duration kOpenSlotsPoll = absl::Milliseconds(100);

struct RecoverKeysArguments {
  std::string member;
  bool discard = false;
};

class KeyRecovery {
 public:
  // Borrows the first three.
  KeyRecovery(const Invocation& cli, const ClusterClient& cluster, const wire::Node& holder,
              bool discards)
      : cli_(cli), cluster_(cluster), holder_(holder), discards_(discards) {}

  absl::Status Run() {
    ASSIGN_OR_RETURN(const slots::SlotSet stranded, FindSlots());
    ASSIGN_OR_RETURN(RespClient port, cluster_.OpenPort(holder_));
    ASSIGN_OR_RETURN(databases_, ListDatabases(port_.emplace(std::move(port))));
    std::erase_if(databases_, [](int database) { return slots::IsWholeSlot(database); });
    ASSIGN_OR_RETURN(const node::ReplyValue tls, Call({"CONFIG", "GET", "tls-cluster"}));
    migrates_with_tls_ = ConfigPairs(tls)["tls-cluster"] == "yes";
    for (const wire::Node* const owner : cluster_.Members(OwnsData)) {
      const slots::SlotSet owned = slots::SlotSet::Parse(owner->slots()).value_or(slots::SlotSet());
      for (const slots::Slot slot : (stranded & owned).ToVector())
        RETURN_IF_ERROR(RecoverSlot(StrCat(slot), *owner));
    }
    return absl::OkStatus();
  }

  // The keys that were sent or discarded. In a dry run, all stranded keys.
  int64_t keys() const { return keys_; }
  // Describes each key that stays, because its owner has a key of that name.
  const std::vector<std::string>& conflicts() const { return conflicts_; }

 private:
  // Unlike ClusterClient::Ask(), keeps the connection and its database after an error reply.
  absl::StatusOr<node::ReplyValue> Call(const std::vector<std::string>& words) {
    ASSIGN_OR_RETURN(node::ReplyValue reply, port_->Ask(words));
    if (reply.is_error()) return RefusalOf(reply.text, AddressText(holder_) + " says: ");
    return reply;
  }
  absl::Status Select(int database) { return Call({"SELECT", StrCat(database)}).status(); }

  // The keys of an open slot do not count as stranded, although clients may miss them too.
  absl::Status AwaitNoOpenSlots() const {
    std::string obstacle;
    for (Poll poll(cli_.environment, kOpenSlotsWait, kOpenSlotsPoll); poll.Next();) {
      ASSIGN_OR_RETURN(
          const auto check,
          cluster_.Call<wire::CheckReply>(holder_, wire::CheckRequest(), cli_.connect.timeout()));
      const auto open = std::ranges::find(check.findings(), NameOf(ClusterCondition::kSlotsOpen),
                                          &wire::Finding::state);
      if (open == check.findings().end()) return absl::OkStatus();
      obstacle = open->text();
    }
    return WithAdvice(
        absl::FailedPreconditionError("refused, because " + obstacle),
        "If no tool is moving keys, run CLUSTER SETSLOT slot STABLE on the source and on the\n"
        "target. Then repeat this command.");
  }

  absl::StatusOr<slots::SlotSet> FindSlots() const {
    if (!IsPrimary(holder_))
      return absl::InvalidArgumentError(AddressText(holder_) + " is not a primary");
    RETURN_IF_ERROR(AwaitNoOpenSlots());
    ASSIGN_OR_RETURN(const auto reply,
                     cluster_.Call<wire::HoldingsReply>(holder_, wire::HoldingsRequest(),
                                                        cli_.connect.timeout()));
    const auto stranded = slots::SlotSet::Parse(reply.stranded_slots());
    if (reply.has_stranded_slots() && stranded.has_value()) return *stranded;
    return absl::FailedPreconditionError(AddressText(holder_) +
                                         " runs an older release. Upgrade it first");
  }

  absl::Status RecoverSlot(const std::string& slot, const wire::Node& owner) {
    if (cli_.dry_run) return Count(slot);
    RETURN_IF_ERROR(Call({"CLUSTER", "SETSLOT", slot, "IMPORTING", owner.id()}).status());
    absl::Status status = discards_ ? Discard(slot) : Send(slot, owner);
    status.Update(Call({"CLUSTER", "SETSLOT", slot, "STABLE"}).status());
    return status;
  }

  absl::Status Count(const std::string& slot) {
    for (const int database : databases_) {
      RETURN_IF_ERROR(Select(database));
      ASSIGN_OR_RETURN(const node::ReplyValue count, Call({"CLUSTER", "COUNTKEYSINSLOT", slot}));
      keys_ += count.integer;
    }
    return absl::OkStatus();
  }

  absl::Status Discard(const std::string& slot) {
    RETURN_IF_ERROR(Count(slot));
    return Call({"CLUSTER", "FLUSHSLOT", slot}).status();
  }

  absl::Status Send(const std::string& slot, const wire::Node& owner) {
    for (const int database : databases_) {
      RETURN_IF_ERROR(Select(database));
      std::set<std::string> staying;
      for (bool has_more = true; has_more;) {
        const size_t limit = staying.size() + kStrandedNamesAtOnce;
        ASSIGN_OR_RETURN(const node::ReplyValue names,
                         Call({"CLUSTER", "GETKEYSINSLOT", slot, StrCat(limit)}));
        has_more = names.elements.size() == limit;
        for (const node::ReplyValue& name : names.elements) {
          if (staying.contains(name.text)) continue;
          ASSIGN_OR_RETURN(const bool sent, SendKey(database, name.text, owner));
          if (!sent) staying.insert(name.text);
        }
      }
    }
    return absl::OkStatus();
  }

  // Each key has its own MIGRATE, whose reply would hide all errors but the first. Returns false
  // for a conflict, and for a key that has expired.
  absl::StatusOr<bool> SendKey(int database, const std::string& name, const wire::Node& owner) {
    std::vector<std::string> words = {
        "MIGRATE", owner.host(),     StrCat(migrates_with_tls_ ? owner.tls_port() : owner.port()),
        name,      StrCat(database), StrCat(absl::ToInt64Milliseconds(cli_.connect.timeout()))};
    if (const ClientLogin& login = cli_.connect.login; !login.password.empty())
      words.insert(words.end(),
                   {"AUTH2", login.user.empty() ? "default" : login.user, login.password});
    const absl::StatusOr<node::ReplyValue> reply = Call(words);
    if (ReplyIn(reply.status()).ends_with(node::errors::kBusyKey)) {
      conflicts_.push_back(node::QuoteArg(name) +
                           (database == 0 ? "" : StrCat(" of database ", database)));
      return false;
    }
    RETURN_IF_ERROR(reply.status());
    const bool sent = reply->text == "OK";
    keys_ += sent;
    return sent;
  }

  const Invocation& cli_;
  const ClusterClient& cluster_;
  const wire::Node& holder_;
  const bool discards_;
  std::optional<RespClient> port_;
  std::vector<int> databases_;
  bool migrates_with_tls_ = false;
  int64_t keys_ = 0;
  std::vector<std::string> conflicts_;
};

int RecoverKeys(const Invocation& cli, const RecoverKeysArguments& args) {
  const auto cluster = cli.OpenCluster();
  if (!cluster.ok()) return cli.Fail(cluster.status());
  const auto holder = cli.FindMember(cluster->status(), args.member);
  if (!holder.ok()) return cli.Fail(holder.status());
  KeyRecovery recovery(cli, *cluster, **holder, args.discard);
  if (const absl::Status done = recovery.Run(); !done.ok()) return cli.Fail(done);
  const std::string keys = Counted(recovery.keys(), "stranded key");
  if (cli.dry_run) {
    DryRun run;
    if (recovery.keys() > 0) run.steps = {(args.discard ? "discard " : "try to recover ") + keys};
    return run.Show(cli);
  }
  if (!recovery.conflicts().empty()) {
    return cli.Fail(WithAdvice(
        absl::AlreadyExistsError(StrCat("recovered ", keys, ", but the owners have their own ",
                                        ListOfNames(recovery.conflicts()))),
        "To get such a stranded key, rename or delete the owner's, and repeat the command. To "
        "keep\n"
        "only the owners' keys, add --discard."));
  }
  cli.environment.out(
      cli.json ? FieldsJson({{args.discard ? "discarded" : "recovered", recovery.keys()}})
               : StrCat(args.discard ? "Discarded " : "Recovered ", keys, ".\n"));
  return kExitOk;
}

}  // namespace

Subcommand RecoverKeysCommand() {
  const auto args = std::make_shared<RecoverKeysArguments>();
  return {
      .name = "recover-keys",
      .summary = "Send a primary's stranded keys to the owners of their slots",
      .examples = {{"Repair a move that CLUSTER SETSLOT STABLE cut short",
                    "recover-keys db2:7000"}},
      .options = {{.name = "member",
                   .value = &args->member,
                   .help = "The primary that holds the keys",
                   .required = true,
                   .completes = Completes::kMember},
                  {.name = "--discard",
                   .value = &args->discard,
                   .help = "Delete the keys instead"}},
      .action = WithArguments(&RecoverKeys, args),
  };
}

}  // namespace slotmesh::admin
