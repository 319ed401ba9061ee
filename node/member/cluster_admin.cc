#include "node/member/cluster_admin.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <random>
#include <thread>
#include <utility>

#include "absl/types/span.h"
#include "admin/rpc/peer_calls.h"
#include "admin/view/voters.h"
#include "functions/engine/flags.h"
#include "node/cluster/commands/cluster_failover.h"
#include "node/cluster/commands/cluster_migrations.h"
#include "node/cluster/driver/resolver.h"
#include "node/cluster/migration/migration_history.h"
#include "node/cluster/policy/lost_shard.h"
#include "node/engine/access_control.h"
#include "node/member/accept_empty.h"
#include "node/member/admin_requests.h"
#include "node/member/database_changes.h"
#include "node/member/holdings.h"
#include "node/member/library_states.h"
#include "node/member/secret_probe.h"
#include "node/member/used_bytes.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/ledger/state.h"

namespace slotmesh::node {
namespace {

using admin::MoveState;

// How long accept-empty waits on a node that has just started and has not heard its replicas yet.
constexpr absl::Duration kReportsWait = absl::Seconds(3);
constexpr absl::Duration kPoll = absl::Milliseconds(20);

// The first IPv4 or IPv6 address of a host name.
absl::StatusOr<std::string> Resolve(const std::string& host) {
  const IpAddresses ips = LookUpHost(host);
  if (ips.ok() && !ips->empty()) return ips->front();
  return absl::InvalidArgumentError(StrCat(
      "cannot resolve ", host, ": ", ips.ok() ? "it has no address" : ips.status().message()));
}

bool AwaitsSilentReplica(const admin::ClusterView& view, const slots::ShardInfo& shard) {
  return view.IsSynced(shard) && std::ranges::any_of(shard.in_sync, [&](const slots::NodeId& id) {
           return view.StateOf(id).health != admin::NodeHealth::kOnline;
         });
}

class Admin : public ClusterAdmin {
 public:
  Admin(const MemberEnvironment& env, const Dependencies& deps)
      : env_(env), deps_(deps), random_(deps.seed) {}

  void SetLibraries(const functions::Functions* functions,
                    functions::ClusterLibraries* shared) override {
    functions_ = functions;
    shared_libraries_ = shared;
  }

  absl::StatusOr<admin::ClusterView> View() override;
  absl::Status Meet(const std::string& host, uint16_t port, uint16_t bus_port,
                    absl::Duration timeout) override;
  absl::Status Forget(const slots::NodeId& node, absl::Duration timeout) override;
  absl::Status AssignSlots(
      const std::vector<std::pair<slots::ShardId, slots::SlotSet>>& assignments,
      absl::Duration timeout) override;
  absl::Status AssignReplicas(
      const std::vector<std::pair<slots::NodeId, slots::ShardId>>& assignments,
      absl::Duration timeout) override;
  absl::StatusOr<std::string> StartMove(const slots::ShardId& from, const slots::ShardId& to,
                                        const slots::SlotSet& slots,
                                        absl::Duration timeout) override;
  absl::StatusOr<MoveState> FindMove(const std::string& id) override;
  absl::Status CancelMove(const std::string& id, absl::Duration timeout) override;
  absl::Status Failover(bool force, bool accept_data_loss, absl::Duration timeout) override;
  absl::StatusOr<admin::FailoverState> OwnFailoverState() override;
  absl::StatusOr<std::string> SetStandby(bool standby) override;
  absl::Status RecoverQuorum(absl::Duration timeout) override;
  absl::Status CloseBus(absl::Duration timeout) override {
    return AwaitDecision([this](ClusterState&, const auto& done) { deps_.close_bus(done); },
                         timeout);
  }
  absl::Status Restart() override;
  absl::StatusOr<bool> ExcuseReplica(const slots::NodeId& replica) override {
    return OnEngine<bool>(
        [this, replica](ClusterState&) { return deps_.synced_writes().Excuse(replica); });
  }
  absl::Status WithdrawExcuse(const slots::NodeId& replica) override {
    return env_.executor.Call<absl::Status>([this, replica] {
      deps_.synced_writes().WithdrawExcuse(replica);
      return absl::OkStatus();
    });
  }
  absl::Status DiscardFormerCopy(const slots::NodeId& node) override;
  std::vector<admin::RunningChange> ChangesOfOthers() override {
    const absl::StatusOr<admin::ClusterView> view = View();
    return view.ok() ? admin::AskRunningChanges(deps_.auth, *view)
                     : std::vector<admin::RunningChange>();
  }
  absl::Status Detach(absl::Duration timeout) override;
  absl::Status DetachMember(const slots::NodeInfo& replica) override {
    return admin::AskToDetach(deps_.auth, replica);
  }
  absl::Status PromoteMember(const slots::NodeInfo& replica, const std::string& cause) override {
    return admin::AskToTakeOver(deps_.auth, replica, cause);
  }
  absl::Status StartOver(absl::Duration timeout) override;
  absl::Status ScaleDown(uint32_t ordinal_limit) override;
  absl::StatusOr<slots::NodeId> AcceptEmpty(bool accept_data_loss, absl::Duration timeout) override;
  absl::Status GiveUpShard(const slots::NodeId& primary, absl::Duration timeout) override;
  absl::StatusOr<admin::Holdings> HoldingsOf(const slots::NodeId& node) override;
  absl::StatusOr<admin::MoveTotals> TotalsOf(const std::string& id,
                                             const slots::NodeId& source) override;
  absl::Status CreateDatabase(const slots::DatabaseName& name, const slots::DatabaseLimit& limit,
                              const slots::ShardId& shard, absl::Duration timeout) override {
    return DecideDatabase(ledger::DatabaseCreated{name, limit, shard}, timeout);
  }
  absl::Status LimitDatabase(const slots::WholeDatabase& to, absl::Duration timeout) override {
    return DecideDatabase(ledger::DatabaseLimited{to.slot, to.name, to.limit}, timeout);
  }
  absl::Status DeleteDatabase(const slots::WholeDatabase& which, absl::Duration timeout) override {
    return DecideDatabase(ledger::DatabaseDeleted{which.slot, which.name}, timeout);
  }
  absl::Status ChangeNamespace(const slots::UserNamespace& record, bool remove,
                               absl::Duration timeout) override {
    return DecideDatabase(ledger::NamespaceChanged{record, remove}, timeout);
  }
  absl::StatusOr<bool> HasUser(const std::string& name) override {
    return OnEngine<bool>(
        [this, name](ClusterState&) { return env_.engine.access.users().Find(name) != nullptr; });
  }
  absl::StatusOr<admin::DataSizes> SizesOf(const slots::NodeId& node) override;
  absl::StatusOr<admin::MemberAnswers> AskAboutLoad(const admin::LoadQuestion& question) override {
    return env_.executor.Await<absl::StatusOr<admin::MemberAnswers>>(
        [this, question](const auto& done) { env_.load.AskAll(question, done); });
  }
  std::shared_ptr<const void> Explain(admin::CauseScope scope, const std::string& cause,
                                      const admin::Actor& actor) override {
    return deps_.causes.Begin(scope, cause, actor);
  }
  void Audit(const std::string& request, const admin::Actor& actor) override {
    const std::string two_words =
        request.substr(0, request.find_first_of(" :", request.find(' ') + 1));
    env_.executor.Post([=, this] { deps_.events().Audit({two_words, request, actor}); });
  }
  absl::StatusOr<admin::LibrariesState> Libraries() override;
  absl::StatusOr<std::string> LoadLibrary(const std::string& text, bool replace,
                                          absl::Duration timeout) override;
  absl::Status DeleteLibrary(const std::string& name, absl::Duration timeout) override;
  absl::StatusOr<std::vector<admin::ModuleState>> Modules() override;
  std::vector<admin::LogEntry> Logs(uint64_t after, size_t limit) override;

 private:
  // Runs `ask` on the engine thread and waits for its result. After a timeout the caller returns,
  // and `ask` still runs later. Every function that is passed to the helpers here must therefore
  // own what it captures, except for `this`.
  template <typename T>
  absl::StatusOr<T> OnEngine(std::function<absl::StatusOr<T>(ClusterState&)> ask) {
    return env_.executor.Call<absl::StatusOr<T>>(
        [this, ask = std::move(ask)] { return ask(*deps_.family.state); });
  }
  // Begins on the engine thread what is decided later, and waits for that.
  using Begin = std::function<void(ClusterState&, ControlLink::Done)>;
  absl::Status AwaitDecision(Begin begin, absl::Duration timeout);
  using MakeChange = std::function<absl::StatusOr<ledger::Change>(ClusterState&)>;
  absl::Status Propose(const MakeChange& make, absl::Duration timeout) {
    return ProposeAll({make}, timeout);
  }
  // Proposes independent changes in batches, each within `timeout`. Stops after a batch that fails.
  absl::Status ProposeAll(absl::Span<const MakeChange> makers, absl::Duration timeout);
  // Begins a change on the engine thread and waits until it is decided.
  using Decide = std::function<void(ClusterState&, functions::ClusterLibraries&,
                                    functions::LibraryAuthority::Done)>;
  absl::Status ChangeLibraries(Decide decide, absl::Duration timeout);
  absl::Status DecideDatabase(ledger::Change change, absl::Duration timeout) {
    return AwaitDecision(
        [this, change = std::move(change)](ClusterState& state, ControlLink::Done done) {
          ChangeDatabase(env_.engine, state, change, std::move(done));
        },
        timeout);
  }
  // The entry of another member. Absent if `node` is zero or this node.
  absl::StatusOr<std::optional<slots::NodeInfo>> FindOther(const slots::NodeId& node);
  std::optional<uint64_t> ReportedKeys(const slots::NodeId& node) const;  // Engine thread.

  const MemberEnvironment& env_;
  const Dependencies deps_;
  // Engine thread, all of these.
  const functions::Functions* functions_ = nullptr;
  functions::ClusterLibraries* shared_libraries_ = nullptr;
  std::mt19937_64 random_;  // Engine thread.
};

absl::Status Admin::AwaitDecision(Begin begin, absl::Duration timeout) {
  return env_.executor.Await<absl::Status>(
      [this, begin = std::move(begin)](const auto& done) { begin(*deps_.family.state, done); },
      {timeout,
       "the cluster did not decide in time: is a majority of the voters up? It may still happen"});
}

absl::Status Admin::ProposeAll(absl::Span<const MakeChange> makers, absl::Duration timeout) {
  constexpr size_t kBatchMax = ledger::kWindowSize / 2;  // Leaves room for other proposals.
  absl::Status status;
  for (size_t first = 0; first < makers.size() && status.ok(); first += kBatchMax) {
    const absl::Span<const MakeChange> next = makers.subspan(first, kBatchMax);
    const auto propose = [batch = std::vector(next.begin(), next.end())](ClusterState& state,
                                                                         ControlLink::Done done) {
      const ControlLink::Done count = AfterAll(batch.size(), std::move(done));
      for (const MakeChange& make : batch) {
        absl::StatusOr<ledger::Change> change = make(state);
        if (change.ok()) {
          state.link().Propose(*std::move(change), count);
        } else {
          count(change.status());
        }
      }
    };
    status = AwaitDecision(propose, timeout);
  }
  return status;
}

absl::StatusOr<admin::ClusterView> Admin::View() {
  return OnEngine<admin::ClusterView>([this](ClusterState&) { return deps_.build_view(); });
}

absl::Status Admin::Meet(const std::string& host, uint16_t port, uint16_t bus_port,
                         absl::Duration timeout) {
  const absl::StatusOr<std::string> ip = Resolve(host);
  if (!ip.ok()) return ip.status();
  Clock& clock = env_.engine.clock;  // Any thread may read it.
  const int64_t deadline_ns = clock.MonotonicNanos() + absl::ToInt64Nanoseconds(timeout);
  absl::Status asked = env_.executor.Call<absl::Status>([this, ip = *ip, port, bus_port] {
    return deps_.family.state->link().Meet(ip, port, bus_port);
  });
  if (!asked.ok()) return asked;
  SecretProbe probe(/*configured=*/!deps_.auth.options().secret.empty(), clock.MonotonicNanos());
  const auto call = [&] { return admin::AskStanding(deps_.auth, *ip, bus_port).status(); };
  while (clock.MonotonicNanos() < deadline_ns) {
    const absl::StatusOr<bool> joined = OnEngine<bool>(
        [ip = *ip, bus_port](ClusterState& state) { return HasJoined(state.map(), ip, bus_port); });
    if (!joined.ok()) return joined.status();
    if (*joined) return absl::OkStatus();
    RETURN_IF_ERROR(probe.Step(clock.MonotonicNanos(), call));
    std::this_thread::sleep_for(absl::ToChronoMilliseconds(kPoll));
  }
  return absl::DeadlineExceededError(
      StrCat("the node at ", host, ":", port,
             " did not join in time: check that it runs in cluster mode, with the same secret and "
             "a reachable cluster-bind"));
}

absl::Status Admin::Forget(const slots::NodeId& node, absl::Duration timeout) {
  return Propose([node](ClusterState& state) { return ChangeToForget(state.picture(), node); },
                 timeout);
}

absl::Status Admin::AssignSlots(
    const std::vector<std::pair<slots::ShardId, slots::SlotSet>>& assignments,
    absl::Duration timeout) {
  std::vector<MakeChange> makers;
  for (const auto& [shard, slots] : assignments) {
    if (slots.empty()) continue;
    makers.emplace_back([shard = shard, slots = slots](ClusterState& state) {
      return ChangeToAssignSlots(state.picture(), shard, slots);
    });
  }
  return ProposeAll(makers, timeout);
}

absl::Status Admin::AssignReplicas(
    const std::vector<std::pair<slots::NodeId, slots::ShardId>>& assignments,
    absl::Duration timeout) {
  std::vector<MakeChange> makers;
  makers.reserve(assignments.size());
  for (const auto& [node, shard] : assignments) {
    makers.emplace_back([node = node, shard = shard](ClusterState& state) {
      return ChangeToAssignReplica(state.picture(), node, shard);
    });
  }
  return ProposeAll(makers, timeout);
}

absl::StatusOr<std::string> Admin::StartMove(const slots::ShardId& from, const slots::ShardId& to,
                                             const slots::SlotSet& slots, absl::Duration timeout) {
  auto id = std::make_shared<std::string>();
  const absl::Status status = Propose(
      [this, id, from, to, slots](ClusterState& state) -> absl::StatusOr<ledger::Change> {
        const absl::StatusOr<ledger::MoveSide> source = SideOfMove(state, from);
        if (!source.ok()) return source.status();
        const absl::StatusOr<ledger::MoveSide> target = SideOfMove(state, to);
        if (!target.ok()) return target.status();
        const slots::PlanId plan = slots::PlanId::Random(random_);
        *id = plan.ToHex();
        return ledger::MovePlanned{plan, slots, *source, *target};
      },
      timeout);
  if (!status.ok()) return status;
  return *id;
}

absl::StatusOr<MoveState> Admin::FindMove(const std::string& id) {
  const std::optional<slots::PlanId> plan = slots::PlanId::FromHex(id);
  if (!plan.has_value()) return UnknownMove(id);
  return OnEngine<MoveState>([this, plan = *plan](ClusterState& state) {
    return FindMoveState(*state.picture().decided, plan,
                         [this] { return deps_.build_view().moves; });
  });
}

absl::StatusOr<std::optional<slots::NodeInfo>> Admin::FindOther(const slots::NodeId& node) {
  return OnEngine<std::optional<slots::NodeInfo>>(
      [node](ClusterState& state) { return FindOtherMember(state.map(), state.self_id(), node); });
}

absl::StatusOr<admin::MoveTotals> Admin::TotalsOf(const std::string& id,
                                                  const slots::NodeId& source) {
  const std::optional<slots::PlanId> plan = slots::PlanId::FromHex(id);
  if (!plan.has_value()) return UnknownMove(id);
  const auto other = FindOther(source);
  if (!other.ok()) return other.status();
  if (other->has_value()) return admin::AskMoveTotals(deps_.auth, **other, id);
  return OnEngine<admin::MoveTotals>(
      [this, plan = *plan](ClusterState&) -> absl::StatusOr<admin::MoveTotals> {
        const MigrationRecord* record = deps_.family.migrations->Find(plan);
        if (record == nullptr) return UnknownMove(plan.ToHex());
        return admin::MoveTotals{record->keys, record->bytes};
      });
}

absl::StatusOr<admin::Holdings> Admin::HoldingsOf(const slots::NodeId& node) {
  const auto other = FindOther(node);
  if (!other.ok()) return other.status();
  if (other->has_value()) return admin::AskHoldings(deps_.auth, **other);
  return OnEngine<admin::Holdings>([this](ClusterState& state) {
    admin::Holdings holdings = GatherHoldings(env_.engine, state.map());
    const BackupStatus backup = env_.backups.Status();
    holdings.backup_pending =
        backup.uploads_due || (!backup.target.empty() && env_.engine.role->ServesSlots());
    deps_.update_stranded_slots();
    const admin::ClusterView view = deps_.build_view();
    holdings.stranded_slots = view.stranded_slots;
    holdings.boot = state.link().boot();
    holdings.copy = OwnCopyIn(view, env_.engine.role->GivesCopies());
    return holdings;
  });
}

absl::Status Admin::DiscardFormerCopy(const slots::NodeId& node) {
  ASSIGN_OR_RETURN(const auto other, FindOther(node));
  if (other.has_value()) return admin::AskToDiscardFormerCopy(deps_.auth, *other);
  return env_.executor.Call<absl::Status>([this] {
    deps_.discard_former_copy();
    return absl::OkStatus();
  });
}

absl::StatusOr<admin::DataSizes> Admin::SizesOf(const slots::NodeId& node) {
  const auto other = FindOther(node);
  if (!other.ok()) return other.status();
  if (other->has_value()) return admin::AskSizes(deps_.auth, **other);
  return OnEngine<admin::DataSizes>([this](ClusterState&) {
    return MeasureData(env_.engine, env_.settings, env_.replication.replicas());
  });
}

absl::Status Admin::GiveUpShard(const slots::NodeId& primary, absl::Duration timeout) {
  return AwaitDecision(
      [this, primary](ClusterState& state, ControlLink::Done done) {
        node::GiveUpShard(state, env_.engine, primary, std::move(done));
      },
      timeout);
}

absl::Status Admin::CancelMove(const std::string& id, absl::Duration timeout) {
  const std::optional<slots::PlanId> plan = slots::PlanId::FromHex(id);
  if (!plan.has_value()) return UnknownMove(id);
  return Propose(
      [plan](ClusterState&) -> absl::StatusOr<ledger::Change> {
        return ledger::MoveAborted{*plan, "cancelled by an operator"};
      },
      timeout);
}

absl::Status Admin::Failover(bool force, bool accept_data_loss, absl::Duration timeout) {
  const FailoverWish wish{.force = force, .accept_data_loss = accept_data_loss};
  return AwaitDecision(
      [this, wish](ClusterState&, ControlLink::Done done) {
        const absl::Status possible = CheckFailover(deps_.family, wish);
        if (!possible.ok()) return done(possible);
        BeginFailover(deps_.family, wish, std::move(done));
      },
      timeout);
}

absl::StatusOr<admin::FailoverState> Admin::OwnFailoverState() {
  return OnEngine<admin::FailoverState>([this](ClusterState& state) {
    const admin::ClusterView view = deps_.build_view();
    const auto report = view.StateOf(view.myself).report.value_or(admin::HealthReport());
    admin::FailoverState own{
        .node_timeout = absl::Milliseconds(env_.engine.config.cluster_node_timeout),
        .has_majority = view.ledger.has_majority,
        .voters_settled = view.ledger.leader == view.myself && admin::VotersHaveSettled(view),
        .held_keys = env_.engine.loading.active ? 0 : report.keys,
        .lacks_copies = report.Has(admin::Symptom::kTooFewInSync) ||
                        report.Has(admin::Symptom::kTooFewReplicas)};
    if (const PrimaryLink* const link = env_.replication.link()) {
      own.copied_offset = env_.replication.copied_offset();
      const int64_t since_ms = link->connected() ? link->last_input_ms() : link->down_since_ms();
      own.unlinked = absl::Milliseconds(env_.engine.now_ms - since_ms);
    }
    if (!state.ok()) {
      own.write_obstacle = state.down_reason();
    } else if (!state.IsPrimary() || !state.HasLease(env_.engine.clock.MonotonicNanos())) {
      own.write_obstacle = "it has no lease";
    } else if (own.lacks_copies) {
      own.write_obstacle = "too few replicas are in sync";
    } else if (AwaitsSilentReplica(view, *state.self_shard())) {
      own.write_obstacle = "a silent replica is still in its in-sync set";
    } else if (report.Has(admin::Symptom::kDiskRefusesWrites)) {
      own.write_obstacle = "it cannot save its data";
    }
    return own;
  });
}

absl::StatusOr<std::string> Admin::SetStandby(bool standby) {
  return OnEngine<std::string>([this, standby](ClusterState&) -> absl::StatusOr<std::string> {
    RETURN_IF_ERROR(env_.settings.Set({"cluster-replica-no-failover", standby ? "yes" : "no"}));
    return std::string(env_.settings.Rewrite().message());
  });
}

absl::Status Admin::RecoverQuorum(absl::Duration timeout) {
  return AwaitDecision([](ClusterState& state,
                          ControlLink::Done done) { state.link().RecoverQuorum(std::move(done)); },
                       timeout);
}

absl::Status Admin::Restart() {
  return env_.executor.Call<absl::Status>([this] {
    deps_.events().ExpectStop();
    return env_.restart();
  });
}

absl::Status Admin::Detach(absl::Duration timeout) {
  return AwaitDecision(
      [this](ClusterState& state, const ControlLink::Done& done) {
        const absl::StatusOr<bool> needed = NeedsDetach(state.picture(), state.self_id());
        if (!needed.ok() || !*needed) return done(needed.status());
        DetachReplica(deps_.family, env_.engine, slots::ShardId::Random(random_), done);
      },
      timeout);
}

absl::Status Admin::StartOver(absl::Duration timeout) {
  return AwaitDecision(
      [this](ClusterState& state, const ControlLink::Done& done) {
        const absl::Status allowed = CheckStartOver(deps_.build_view());
        if (!allowed.ok()) return done(allowed);
        state.link().Reset(/*hard=*/true, done);
      },
      timeout);
}

absl::Status Admin::ScaleDown(uint32_t ordinal_limit) {
  return env_.executor.Call<absl::Status>([this, ordinal_limit] {
    absl::Status allowed = CheckScaleDown(env_.engine.config, ordinal_limit);
    if (allowed.ok()) deps_.report_scale_down(ordinal_limit);
    return allowed;
  });
}

std::optional<uint64_t> Admin::ReportedKeys(const slots::NodeId& node) const {
  const std::optional<admin::HealthReport> report = deps_.build_view().StateOf(node).report;
  return report.has_value() ? std::optional(report->keys) : std::nullopt;
}

absl::StatusOr<slots::NodeId> Admin::AcceptEmpty(bool accept_data_loss, absl::Duration timeout) {
  for (absl::Duration waited; !accept_data_loss && waited < kReportsWait; waited += kPoll) {
    const absl::StatusOr<bool> known = OnEngine<bool>([](ClusterState& state) {
      return KnowsItsReplicas(state.picture(), {state.self_id(), state.link().boot()});
    });
    if (!known.ok()) return known.status();
    if (*known) break;
    std::this_thread::sleep_for(absl::ToChronoMilliseconds(kPoll));
  }
  auto successor = std::make_shared<slots::NodeId>();
  const absl::Status status = AwaitDecision(
      [this, accept_data_loss, successor](ClusterState& state, const ControlLink::Done& done) {
        const auto decision = DecideAcceptEmpty(
            state.picture(),
            {.self = state.self_id(),
             .loading = env_.engine.loading.active,
             .accept_data_loss = accept_data_loss,
             .reported_keys = [this](const slots::NodeId& node) { return ReportedKeys(node); }});
        if (!decision.ok()) return done(decision.status());
        if (decision->promotion.has_value()) {
          *successor = decision->promotion->primary.node;
          return state.link().Propose(*decision->promotion, done);
        }
        if (decision->accepts_data) state.link().AcceptData();
        done(absl::OkStatus());
      },
      timeout);
  if (!status.ok()) return status;
  return *successor;
}

absl::StatusOr<admin::LibrariesState> Admin::Libraries() {
  return OnEngine<admin::LibrariesState>([this](ClusterState& state) {
    return GatherLibraries(*state.picture().decided, functions_, shared_libraries_);
  });
}

absl::StatusOr<std::vector<admin::ModuleState>> Admin::Modules() {
  return OnEngine<std::vector<admin::ModuleState>>([this](ClusterState&) {
    std::vector<admin::ModuleState> states;
    for (const auto& module : env_.modules.loaded()) {
      states.push_back({.name = module->name, .version = module->version, .path = module->path});
    }
    return states;
  });
}

absl::Status Admin::ChangeLibraries(Decide decide, absl::Duration timeout) {
  return AwaitDecision(
      [this, decide = std::move(decide)](ClusterState& state, ControlLink::Done done) {
        if (functions_ == nullptr) {
          return done(absl::UnavailableError("the node is still starting"));
        }
        if (shared_libraries_ == nullptr) {
          return done(LibrariesAreNotShared());
        }
        decide(state, *shared_libraries_, std::move(done));
      },
      timeout);
}

absl::StatusOr<std::string> Admin::LoadLibrary(const std::string& text, bool replace,
                                               absl::Duration timeout) {
  const absl::StatusOr<functions::LibraryHead> head = functions::ParseLibrary(text);
  if (!head.ok()) return head.status();
  const absl::Status status = ChangeLibraries(
      [text, replace](ClusterState&, functions::ClusterLibraries& libraries,
                      functions::LibraryAuthority::Done done) {
        libraries.LoadText(text, replace, std::move(done));
      },
      timeout);
  if (!status.ok()) return status;
  return head->name;
}

// The ledger is asked directly: ClusterLibraries::Delete would take this for the request of a
// client that asks every primary, and succeed if another node has just deleted the library.
absl::Status Admin::DeleteLibrary(const std::string& name, absl::Duration timeout) {
  return ChangeLibraries(
      [name](ClusterState& state, functions::ClusterLibraries& libraries,
             functions::LibraryAuthority::Done done) {
        state.link().ChangeLibraries({.removed = {name}}, {},
                                     [&libraries, done = std::move(done)](const auto& status) {
                                       libraries.Follow();
                                       done(status);
                                     });
      },
      timeout);
}

std::vector<admin::LogEntry> Admin::Logs(uint64_t after, size_t limit) {
  std::vector<admin::LogEntry> entries;
  for (LogRing::Line& line : env_.log.After(after, limit)) {
    entries.push_back(
        {line.number, absl::FromUnixMicros(line.wall_micros), line.level(), std::move(line.text)});
  }
  return entries;
}

}  // namespace

std::unique_ptr<ClusterAdmin> ClusterAdmin::Make(const MemberEnvironment& env,
                                                 const Dependencies& deps) {
  return std::make_unique<Admin>(env, deps);
}

}  // namespace slotmesh::node
