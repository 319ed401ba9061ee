// Rehearses changes of members, slots, databases and libraries on a copy of the picture.
#include <algorithm>
#include <map>
#include <optional>
#include <random>
#include <set>
#include <utility>

#include "admin/diagnosis/shard_health.h"
#include "admin/operations/operation.h"
#include "admin/rpc/peer_calls.h"
#include "admin/view/byte_text.h"
#include "admin/view/loss.h"
#include "node/cluster/commands/cluster_failover.h"
#include "node/cluster/link/promotion.h"
#include "node/cluster/policy/lost_shard.h"
#include "node/member/accept_empty.h"
#include "node/member/admin_requests.h"
#include "node/member/database_changes.h"
#include "node/member/rehearsals.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/database_text.h"

namespace slotmesh::node {
namespace {

std::string DescribeDatabaseLimit(const slots::DatabaseLimit& limit) {
  return StrCat(
      limit.maxmemory == 0 ? "no limit" : "a limit of " + admin::HumanBytes(limit.maxmemory),
      " and the policy ", limit.policy.empty() ? "of its node" : limit.policy);
}

class ClusterRehearsal : public admin::ClusterControl {
 public:
  using NodeId = slots::NodeId;
  using ShardId = slots::ShardId;

  ClusterRehearsal(RehearsedMember member, admin::Rehearsal::OnStep would)
      : member_(std::move(member)), would_(std::move(would)) {}

  absl::StatusOr<admin::ClusterView> View() override {
    ASSIGN_OR_RETURN(admin::ClusterView view, member_.control.View());
    if (!copied_) return view;
    view.map = copy_.map;
    view.databases = copy_.decided->databases;
    view.namespaces = copy_.decided->namespaces;
    view.ok |= view.map->assigned_slots() == slots::kSlotCount;
    for (const auto& [id, machine] : joined_) {
      view.nodes.push_back({.id = id, .report = admin::HealthReport()});
      view.machines.Set(id, machine);
    }
    std::ranges::sort(view.nodes, {}, &admin::NodeState::id);
    for (admin::NodeState& state : view.nodes) {
      const slots::ShardInfo* const shard = view.map->ShardOf(state.id);
      if (shard == nullptr || !new_replicas_.contains(state.id)) continue;
      state.in_sync = admin::CheckServing(view, *shard).ok();
      state.replication_offset = state.in_sync ? 1 : 0;
    }
    return view;
  }

  absl::Status Meet(const std::string& host, uint16_t port, uint16_t bus_port,
                    absl::Duration) override {
    RETURN_IF_ERROR(CopyPicture());
    ASSIGN_OR_RETURN(admin::Outsider outsider, InspectOutsider(host, bus_port));
    slots::NodeInfo& info = outsider.info;
    if (copy_.map->FindNode(info.id) != nullptr) return absl::OkStatus();
    if (info.id.is_zero() && HasJoined(*copy_.map, host, bus_port)) return absl::OkStatus();
    if (info.id.is_zero()) info.id = NodeId::Random(random_);
    info.ip = host;
    info.port = port;
    info.bus_port = bus_port;
    RETURN_IF_ERROR(Commit(ledger::MemberJoined{info, /*boot=*/1}));
    RETURN_IF_ERROR(Commit(ledger::MemberLabelled{{info.id, /*boot=*/1}, info.labels}));
    // The tool has compared the node's modules with those of the cluster.
    if (const auto required = copy_.decided->required_modules; !required.empty())
      RETURN_IF_ERROR(Commit(ledger::ModulesReported{{info.id, /*boot=*/1}, required}));
    joined_[info.id] = outsider.machine;
    would_(StrCat("add ", NameOfMember(info.id), " to the cluster"));
    if (info.arbiter) return absl::OkStatus();
    const ShardId shard = ShardId::Random(random_);
    RETURN_IF_ERROR(Commit(ledger::ShardCreated{shard, {info.id, /*boot=*/1}}));
    // The tool refuses or empties a node with keys before it joins a formed cluster.
    const bool emptied = outsider.keys > 0 && copy_.map->assigned_slots() == slots::kSlotCount;
    if (emptied || outsider.slots.empty()) return absl::OkStatus();
    return Commit(ChangeToAssignSlots(copy_, shard, outsider.slots));
  }

  absl::Status CloseBus(absl::Duration) override { return absl::OkStatus(); }

  absl::Status Forget(const NodeId& node, absl::Duration) override {
    RETURN_IF_ERROR(CopyPicture());
    would_(StrCat("remove ", NameOfMember(node), " from the cluster"));
    return Commit(ChangeToForget(copy_, node));
  }

  absl::Status GiveUpShard(const NodeId& primary, absl::Duration) override {
    RETURN_IF_ERROR(CopyPicture());
    ASSIGN_OR_RETURN(const admin::ClusterView view, View());
    ASSIGN_OR_RETURN(const admin::Holdings own, HoldingsOf(NodeId()));
    if (const slots::ShardInfo* const shard = view.map->ShardOf(primary)) {
      would_(StrCat("discard the shard of ", NameOfMember(primary), ": ",
                    admin::DescribeKeys(view, *shard), " in ", slots::DescribeOwned(shard->slots)));
    }
    for (;;) {  // Each step takes a move, slots or a replica from the shard.
      ASSIGN_OR_RETURN(const auto step, NextStepToGiveUp(copy_, view.myself, own.keys, primary));
      if (!step.has_value()) return absl::OkStatus();
      const auto* const left = std::get_if<ledger::MemberLeft>(&*step);
      RETURN_IF_ERROR(left != nullptr ? Forget(left->member.node, {}) : Commit(*step));
    }
  }

  absl::Status AssignSlots(const std::vector<std::pair<ShardId, slots::SlotSet>>& assignments,
                           absl::Duration) override {
    RETURN_IF_ERROR(CopyPicture());
    for (const auto& [shard, slots] : assignments) {
      if (slots.empty()) continue;
      RETURN_IF_ERROR(Commit(ChangeToAssignSlots(copy_, shard, slots)));
      would_(StrCat("assign ", Counted(slots.count(), "slot"), " without an owner to ",
                    NameOfShard(shard)));
    }
    return absl::OkStatus();
  }

  absl::Status AssignReplicas(const std::vector<std::pair<NodeId, ShardId>>& assignments,
                              absl::Duration) override {
    RETURN_IF_ERROR(CopyPicture());
    for (const auto& [node, shard] : assignments) {
      RETURN_IF_ERROR(Commit(ChangeToAssignReplica(copy_, node, shard)));
      new_replicas_.insert(node);
      would_(StrCat("make ", NameOfMember(node), " a replica of ", NameOfShard(shard)));
    }
    return absl::OkStatus();
  }

  // A move is committed at once.
  absl::StatusOr<std::string> StartMove(const ShardId& from, const ShardId& to,
                                        const slots::SlotSet& slots, absl::Duration) override {
    RETURN_IF_ERROR(CopyPicture());
    const ledger::MovePlanned move{slots::PlanId::Random(random_), slots, SideOf(from), SideOf(to)};
    RETURN_IF_ERROR(Commit(move));
    RETURN_IF_ERROR(Commit(ledger::MoveCommitted{move.plan, move.source, move.target}));
    return move.plan.ToHex();
  }
  absl::StatusOr<admin::MoveState> FindMove(const std::string& id) override {
    return admin::MoveState{.id = id, .stage = admin::MoveStage::kCommitted};
  }
  absl::StatusOr<admin::MoveTotals> TotalsOf(const std::string&, const NodeId&) override {
    return admin::MoveTotals();
  }
  absl::Status CancelMove(const std::string& id, absl::Duration) override {
    would_("cancel the running move");
    return Commit(ledger::MoveAborted{slots::PlanId::FromHex(id).value_or(slots::PlanId()), ""});
  }

  absl::Status Failover(bool force, bool accept_data_loss, absl::Duration) override {
    const auto promote = [&family = member_.family, &env = member_.env, force,
                          accept_data_loss]() -> Proposal {
      RETURN_IF_ERROR(
          CheckFailover(family, {.force = force, .accept_data_loss = accept_data_loss}));
      // The real run asks the primary to make way through this link.
      const PrimaryLink* const link = env.replication.link();
      if (!force && (link == nullptr || !link->connected()))
        return absl::FailedPreconditionError("this replica has no link to its primary");
      ClusterState& state = *family.state;
      RETURN_IF_ERROR(CheckCanDecide(state.picture()));
      const ledger::NodeBoot self{state.self_id(), state.link().boot()};
      const ledger::View& decided = *state.picture().decided;
      if (force && !accept_data_loss && !MayBePromoted(decided, *state.self_shard(), self)) {
        return absl::FailedPreconditionError(StrCat(
            "this replica is not in sync, so acknowledged writes would be lost. To lose them, add ",
            admin::ConsentTo(admin::Loss::kRecentWrites)));
      }
      return PromoteWithLoss(decided, *state.self_shard(), self);
    };
    ASSIGN_OR_RETURN(const ledger::Change change, member_.env.executor.Call<Proposal>(promote));
    return Promote(std::get<ledger::PrimaryChanged>(change));
  }

  absl::Status DetachMember(const slots::NodeInfo& replica) override {
    RETURN_IF_ERROR(CopyPicture());
    would_(StrCat("make ", NameOfMember(replica.id), " a primary without slots"));
    return Commit(ledger::ShardCreated{ShardId::Random(random_),
                                       {replica.id, copy_.decided->BootOf(replica.id)}});
  }
  // A new replica of the rehearsal is in no in-sync set. The real run waits for that.
  absl::Status PromoteMember(const slots::NodeInfo& replica, const std::string&) override {
    RETURN_IF_ERROR(CopyPicture());
    const slots::ShardInfo* const shard = copy_.map->ShardOf(replica.id);
    if (shard == nullptr) return absl::AbortedError("the replica has left its shard");
    return Promote(
        PromoteWithLoss(*copy_.decided, *shard, {replica.id, copy_.decided->BootOf(replica.id)}));
  }

  // The real survey of the survivors cannot be rehearsed.
  absl::Status RecoverQuorum(absl::Duration) override {
    would_("make the reachable member that has most of the ledger the only voter");
    return absl::OkStatus();
  }

  absl::StatusOr<NodeId> AcceptEmpty(bool accept_data_loss, absl::Duration) override {
    RETURN_IF_ERROR(CopyPicture());
    ASSIGN_OR_RETURN(const admin::ClusterView view, member_.control.View());
    const auto report_of = [&](const NodeId& node) {
      return view.StateOf(node).report.value_or(admin::HealthReport());
    };
    const auto keys_of = [&](const NodeId& node) { return std::optional(report_of(node).keys); };
    const bool loading = report_of(view.myself).Has(admin::Symptom::kLoading);
    ASSIGN_OR_RETURN(const AcceptEmptyDecision decision,
                     DecideAcceptEmpty(copy_, {view.myself, loading, accept_data_loss, keys_of}));
    if (decision.promotion.has_value()) {
      RETURN_IF_ERROR(Promote(*decision.promotion));
      return decision.promotion->primary.node;
    }
    if (!decision.accepts_data) would_("wait until a replica has taken over");
    if (decision.accepts_data && copy_.data_missing && !loading)
      would_(StrCat("let ", NameOfMember(view.myself), " serve its slots without their keys"));
    return NodeId();
  }

  absl::Status CreateDatabase(const slots::DatabaseName& name, const slots::DatabaseLimit& limit,
                              const ShardId& shard, absl::Duration) override {
    RETURN_IF_ERROR(CommitDatabase(ledger::DatabaseCreated{name, limit, shard}));
    const ShardId& owner = copy_.map->Owner(copy_.decided->FindDatabase(name)->slot)->id;
    would_(StrCat("create ", slots::Describe(name), " on ", NameOfShard(owner), ", with ",
                  DescribeDatabaseLimit(limit)));
    return absl::OkStatus();
  }
  absl::Status LimitDatabase(const slots::WholeDatabase& to, absl::Duration) override {
    would_(StrCat("give ", slots::Describe(to.name), " ", DescribeDatabaseLimit(to.limit)));
    return CommitDatabase(ledger::DatabaseLimited{to.slot, to.name, to.limit});
  }
  absl::Status DeleteDatabase(const slots::WholeDatabase& which, absl::Duration) override {
    RETURN_IF_ERROR(CopyPicture());
    would_(StrCat("delete ", slots::Describe(which.name), " and its ", DescribeKeysIn(which.slot)));
    return CommitDatabase(ledger::DatabaseDeleted{which.slot, which.name});
  }
  absl::Status ChangeNamespace(const slots::UserNamespace& record, bool remove,
                               absl::Duration) override {
    const char* const verb = record.isolated ? "isolate" : "hide the shared databases from";
    would_(StrCat(remove ? "end the isolation of" : verb, " the user '", record.user, "'"));
    return CommitDatabase(ledger::NamespaceChanged{record, remove});
  }

  absl::StatusOr<std::string> LoadLibrary(const std::string& text, bool replace,
                                          absl::Duration) override {
    RETURN_IF_ERROR(CheckSharesLibraries());
    if (text.size() > ledger::kLibraryBytesMax)
      return absl::InvalidArgumentError(
          StrCat("a library has at most ", ledger::kLibraryBytesMax, " bytes"));
    const auto compile = [&env = member_.env, text, replace]() -> absl::StatusOr<std::string> {
      ASSIGN_OR_RETURN(const auto library, env.functions.Prepare(text, replace));
      return library->name;
    };
    ASSIGN_OR_RETURN(std::string name,
                     member_.env.executor.Call<absl::StatusOr<std::string>>(compile));
    would_(StrCat(copy_.decided->FindLibrary(name) == nullptr ? "load" : "replace",
                  " the library '", name, "'"));
    return name;
  }
  absl::Status DeleteLibrary(const std::string& name, absl::Duration) override {
    RETURN_IF_ERROR(CheckSharesLibraries());
    would_(StrCat("delete the library '", name, "'"));
    return Commit(ledger::LibrariesChanged{.removed = {name}});
  }

  absl::StatusOr<admin::DataSizes> SizesOf(const NodeId& node) override {
    if (!joined_.contains(node)) return member_.control.SizesOf(node);
    return admin::AskSizes(member_.auth, *copy_.map->FindNode(node)).value_or(admin::DataSizes());
  }
  absl::StatusOr<admin::Holdings> HoldingsOf(const NodeId& node) override {
    ASSIGN_OR_RETURN(const admin::ClusterView real, member_.control.View());
    admin::Holdings holdings;
    if (!joined_.contains(node)) {
      ASSIGN_OR_RETURN(holdings, member_.control.HoldingsOf(node));
    }
    // The real run waits for the last upload, which ends unless the backup fails.
    holdings.backup_pending &= admin::Shows(real, node, admin::Symptom::kBackupFailing);
    const slots::ShardInfo* const now = copied_ ? copy_.map->ShardOf(node) : nullptr;
    const slots::ShardInfo* const before = real.map->ShardOf(node);
    if (now == nullptr) return holdings;
    // A member whose role the rehearsal has changed has the data of that role at once.
    if (before == nullptr || before->id != now->id || before->primary != now->primary) {
      holdings.copy = {.shard = now->id, .state = CopyState::kCurrent, .has_all_writes = true};
      if (now->slots.empty()) holdings.keys = 0;
    }
    return holdings;
  }
  absl::StatusOr<admin::FailoverState> OwnFailoverState() override {
    return member_.control.OwnFailoverState();
  }
  absl::Status DiscardFormerCopy(const NodeId&) override { return absl::OkStatus(); }
  std::vector<admin::RunningChange> ChangesOfOthers() override {
    return member_.control.ChangesOfOthers();
  }
  absl::StatusOr<bool> HasUser(const std::string& name) override {
    return member_.control.HasUser(name);
  }
  absl::StatusOr<admin::MemberAnswers> AskAboutLoad(const admin::LoadQuestion& question) override {
    return member_.control.AskAboutLoad(question);
  }
  absl::StatusOr<admin::LibrariesState> Libraries() override { return member_.control.Libraries(); }
  absl::StatusOr<std::vector<admin::ModuleState>> Modules() override {
    return member_.control.Modules();
  }
  std::vector<admin::LogEntry> Logs(uint64_t after, size_t limit) override {
    return member_.control.Logs(after, limit);
  }

 private:
  using Proposal = absl::StatusOr<ledger::Change>;

  // The rehearsal follows the real cluster until its first change.
  absl::Status CopyPicture() {
    if (copied_) return absl::OkStatus();
    const auto read = [&family = member_.family] { return family.state->picture(); };
    ASSIGN_OR_RETURN(copy_, member_.env.executor.Call<absl::StatusOr<ClusterPicture>>(read));
    copied_ = true;
    return absl::OkStatus();
  }

  absl::Status Commit(const Proposal& change) {
    RETURN_IF_ERROR(change.status());
    RETURN_IF_ERROR(CopyPicture());
    ASSIGN_OR_RETURN(copy_, PictureAfter(copy_, *change));
    return absl::OkStatus();
  }

  absl::Status CommitDatabase(const ledger::Change& change) {
    return Commit(member_.env.executor.Call<Proposal>([member = member_, change] {
      return PrepareDatabaseChange(member.env.engine, *member.family.state, change);
    }));
  }

  absl::Status Promote(const ledger::PrimaryChanged& change) {
    RETURN_IF_ERROR(CopyPicture());
    would_(StrCat("promote ", NameOfMember(change.primary.node), " in place of ",
                  NameOfShard(change.shard)));
    return Commit(change);
  }

  // A node learns a secret that the members have agreed on only when it joins. Until then, it
  // cannot answer, and counts as fresh.
  absl::StatusOr<admin::Outsider> InspectOutsider(const std::string& host,
                                                  uint16_t bus_port) const {
    absl::StatusOr<admin::Outsider> outsider = admin::AskOutsider(member_.auth, host, bus_port);
    if (absl::IsUnauthenticated(outsider.status()) && member_.auth.options().secret.empty())
      return admin::Outsider();
    return outsider;
  }

  absl::Status CheckSharesLibraries() {
    ASSIGN_OR_RETURN(const admin::LibrariesState libraries, Libraries());
    if (!libraries.clustered) return LibrariesAreNotShared();
    RETURN_IF_ERROR(CopyPicture());
    return CheckCanDecide(copy_);
  }

  std::string DescribeKeysIn(slots::Slot database) {
    const slots::ShardInfo* const owner = copy_.map->Owner(database);
    if (owner == nullptr) return "keys";
    const absl::StatusOr<admin::DataSizes> sizes = SizesOf(owner->primary);
    if (!sizes.ok()) return "keys";
    const auto size = std::ranges::find(sizes->databases, database, &admin::DatabaseSize::slot);
    return Counted(size == sizes->databases.end() ? 0 : size->keys, "key");
  }

  ledger::MoveSide SideOf(const ShardId& id) const {
    const slots::ShardInfo* const shard = copy_.map->FindShard(id);
    return shard == nullptr ? ledger::MoveSide{id}
                            : ledger::MoveSide{id, shard->epoch, shard->primary_boot};
  }
  std::string NameOfMember(const NodeId& id) const {
    const slots::NodeInfo* const node = copy_.Shown().FindNode(id);
    return node == nullptr ? id.ToHex() : admin::AddressOf(*node);
  }
  std::string NameOfShard(const ShardId& id) const { return admin::PrimaryAddress(*copy_.map, id); }

  const RehearsedMember member_;
  const admin::Rehearsal::OnStep would_;
  bool copied_ = false;
  ClusterPicture copy_;
  std::map<NodeId, slots::MachineId> joined_;
  std::set<NodeId> new_replicas_;              // Each has a copy at once, if its primary serves.
  std::mt19937_64 random_{~member_.env.seed};  // The node has drawn real ids from the seed itself.
};

}  // namespace

std::unique_ptr<admin::ClusterControl> RehearseCluster(const RehearsedMember& member,
                                                       const admin::Rehearsal::OnStep& would) {
  return std::make_unique<ClusterRehearsal>(member, would);
}

}  // namespace slotmesh::node
