#include "admin/service/service.h"

#include <algorithm>
#include <atomic>
#include <optional>
#include <utility>
#include <vector>

#include "absl/synchronization/mutex.h"
#include "admin/declared/declaration.h"
#include "admin/diagnosis/check.h"
#include "admin/operations/database_catalog.h"
#include "admin/operations/operations.h"
#include "admin/operations/rotate_secret.h"
#include "admin/rpc/admin.grpc.pb.h"
#include "admin/rpc/wire.h"
#include "admin/rpc/wire_config.h"
#include "admin/rpc/wire_names.h"
#include "admin/rpc/wire_text.h"
#include "admin/service/planned_stop.h"
#include "admin/view/ownership_text.h"
#include "gossip/bus/grpc_call.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

constexpr uint32_t kPortMax = 65535;
// A library's texts have to reach the voters.
constexpr absl::Duration kLibrariesTimeout = absl::Seconds(30);

absl::StatusOr<NodeAddress> ReadAddress(const wire::Address& address) {
  if (address.host().empty() || address.port() == 0 || address.port() > kPortMax ||
      address.bus_port() > kPortMax) {
    return absl::InvalidArgumentError(
        StrCat("not a node's address: ", address.host(), ":", address.port()));
  }
  return NodeAddress{address.host(), static_cast<uint16_t>(address.port()),
                     static_cast<uint16_t>(address.bus_port())};
}

NamedWeights ReadWeights(const wire::RebalanceRequest& request) {
  NamedWeights weights;
  for (const wire::Weight& weight : request.weights())
    weights.emplace_back(weight.node(), weight.weight());
  return weights;
}

struct ChangeName {
  const char* method;
  const char* subcommand;  // Of `slotmesh`. It is the cause of the events in `scope`.
  CauseScope scope = CauseScope::kLayout;
};

// False if the caller has gone.
template <typename Reply>
bool Send(grpc::ServerWriter<Reply>* writer, Reply reply) {
  MakeStringsValid(&reply);
  return writer->Write(reply);
}

class AdminServiceImpl final : public AdminService, public wire::Admin::Service {
 public:
  AdminServiceImpl(ClusterControl* control, bus::Authenticator* auth, AdminServiceOptions options)
      : control_(*control), auth_(*auth), options_(std::move(options)) {}

  grpc::Service* service() override { return this; }
  void Stop() override { stopping_ = true; }

  grpc::Status Status(grpc::ServerContext* context, const wire::StatusRequest*,
                      wire::ClusterStatus* reply) override {
    return Answer(context, "Status", reply, [&] { return Fill(reply); });
  }

  grpc::Status Watch(grpc::ServerContext* context, const wire::WatchRequest* request,
                     grpc::ServerWriter<wire::ClusterStatus>* writer) override {
    return Run(context, "Watch", [&]() -> absl::Status {
      const absl::Duration every =
          std::max(kWatchEveryMin, absl::Milliseconds(request->interval_ms()));
      for (;;) {
        wire::ClusterStatus status;
        if (auto filled = Fill(&status); !filled.ok()) return filled;
        if (!Send(writer, std::move(status)) || !Rest(context, every)) return absl::OkStatus();
      }
    });
  }

  grpc::Status AcceptEmpty(grpc::ServerContext* context, const wire::AcceptEmptyRequest* request,
                           wire::AcceptEmptyReply* reply) override {
    return Answer(context, "AcceptEmpty", reply, [&]() -> absl::Status {
      const auto successor = control_.AcceptEmpty(request->accept_data_loss(), kStepTimeout);
      if (successor.ok() && !successor->is_zero()) reply->set_successor(successor->ToHex());
      return successor.status();
    });
  }

  grpc::Status Standing(grpc::ServerContext* context, const wire::StandingRequest*,
                        wire::StandingReply* reply) override {
    return Answer(context, "Standing", reply, [&]() -> absl::Status {
      const auto view = control_.View();
      if (view.ok()) *reply = ToWire(StandingOf(*view));
      return view.status();
    });
  }

  grpc::Status Detach(grpc::ServerContext* context, const wire::DetachRequest* request,
                      wire::DetachReply*) override {
    return Run(context, "Detach", [&] {
      const absl::Status meant = CheckIsSelf(request->node());
      return meant.ok() ? control_.Detach(kStepTimeout) : meant;
    });
  }

  grpc::Status TakeOver(grpc::ServerContext* context, const wire::TakeOverRequest* request,
                        wire::TakeOverReply*) override {
    return Run(context, "TakeOver", [&] {
      const auto cause = control_.Explain(CauseScope::kFailover, kDeclaredCause, {});
      const absl::Status meant = CheckIsSelf(request->node());
      return meant.ok() ? Silently(context).Failover(/*force=*/false, /*accept_data_loss=*/false)
                        : meant;
    });
  }

  grpc::Status ScaleDown(grpc::ServerContext* context, const wire::ScaleDownRequest* request,
                         wire::ScaleDownReply* reply) override {
    return Answer(context, "ScaleDown", reply, [&]() -> absl::Status {
      if (auto status = control_.ScaleDown(request->ordinal_limit()); !status.ok()) return status;
      const auto view = control_.View();
      if (view.ok()) reply->set_left(StandingOf(*view).history == History::kFresh);
      return view.status();
    });
  }

  grpc::Status Holdings(grpc::ServerContext* context, const wire::HoldingsRequest*,
                        wire::HoldingsReply* reply) override {
    return Answer(context, "Holdings", reply, [&]() -> absl::Status {
      const auto holdings = control_.HoldingsOf(slots::NodeId());
      if (!holdings.ok()) return holdings.status();
      reply->set_keys(holdings->keys);
      reply->set_lost_on_restart(holdings->lost_on_restart);
      reply->set_unowned_slots(holdings->unowned_slots.ToString());
      return absl::OkStatus();
    });
  }

  grpc::Status MoveTotals(grpc::ServerContext* context, const wire::MoveTotalsRequest* request,
                          wire::MoveTotalsReply* reply) override {
    return Answer(context, "MoveTotals", reply, [&]() -> absl::Status {
      const auto totals = control_.TotalsOf(request->id(), slots::NodeId());
      if (!totals.ok()) return totals.status();
      reply->set_keys(totals->keys);
      reply->set_bytes(totals->bytes);
      return absl::OkStatus();
    });
  }

  grpc::Status RecoverQuorum(grpc::ServerContext* context, const wire::RecoverQuorumRequest*,
                             wire::RecoverQuorumReply*) override {
    return Run(context, "RecoverQuorum", [&] { return control_.RecoverQuorum(kStepTimeout); });
  }

  grpc::Status Restart(grpc::ServerContext* context, const wire::RestartRequest*,
                       wire::RestartReply*) override {
    return Run(context, "Restart", [&] {
      const absl::Status able = options_.check_restart();
      return able.ok() ? control_.Restart() : able;
    });
  }

  grpc::Status CheckRestart(grpc::ServerContext* context, const wire::CheckRestartRequest*,
                            wire::CheckRestartReply*) override {
    return Run(context, "CheckRestart", options_.check_restart);
  }

  grpc::Status AnnounceStop(grpc::ServerContext* context, const wire::AnnounceStopRequest* request,
                            wire::AnnounceStopReply*) override {
    return Run(context, "AnnounceStop", [&] {
      if (planned_stop_.Announce(options_.now(), request->stopping(), request->obstacle())) {
        options_.log(
            StrCat("A planned stop of this node waits, because ", request->obstacle(), "."));
      }
      return absl::OkStatus();
    });
  }

  grpc::Status Check(grpc::ServerContext* context, const wire::CheckRequest*,
                     wire::CheckReply* reply) override {
    return Answer(context, "Check", reply, [&]() -> absl::Status {
      const auto view = ViewToShow();
      if (view.ok()) *reply = ToWire(*view, admin::Check(*view));
      return view.status();
    });
  }

  grpc::Status Settings(grpc::ServerContext* context, const wire::SettingsRequest*,
                        wire::SettingsReply* reply) override {
    return Answer(context, "Settings", reply, [&]() -> absl::Status {
      if (options_.urgent == nullptr) return absl::UnimplementedError("the node has no settings");
      const auto settings = options_.urgent->Settings();
      if (settings.ok()) *reply = ToWire(*settings);
      return settings.status();
    });
  }

  grpc::Status Unblock(grpc::ServerContext* context, const wire::UnblockRequest*,
                       wire::UnblockReply* reply) override {
    return Answer(context, "Unblock", reply, [&]() -> absl::Status {
      if (options_.urgent == nullptr) return absl::UnimplementedError("the node has no clients");
      const auto done = options_.urgent->Unblock();
      if (!done.ok()) return done.status();
      reply->set_killed_script(done->killed_script);
      reply->set_ended_pause(done->ended_pause);
      reply->set_maxclients(done->maxclients);
      return absl::OkStatus();
    });
  }

  grpc::Status Form(grpc::ServerContext* context, const wire::FormRequest* request,
                    grpc::ServerWriter<wire::Progress>* writer) override {
    return Change(context, {"Form", "create"}, writer, [&](Operations& operations) -> absl::Status {
      std::vector<NodeAddress> others;
      for (const wire::Address& address : request->others()) {
        const auto other = ReadAddress(address);
        if (!other.ok()) return other.status();
        others.push_back(*other);
      }
      return operations.Form(others, static_cast<int>(request->replicas()));
    });
  }

  grpc::Status AddNode(grpc::ServerContext* context, const wire::AddNodeRequest* request,
                       grpc::ServerWriter<wire::Progress>* writer) override {
    return Change(context, {"AddNode", "add-node"}, writer, [&](Operations& operations) {
      const auto node = ReadAddress(request->node());
      if (!node.ok()) return node.status();
      const absl::Status added =
          operations.AddNode(*node, request->replica_of(), request->accept_data_loss());
      return added.ok() && options_.config != nullptr ? options_.config->AwaitApplied() : added;
    });
  }

  grpc::Status RemoveNode(grpc::ServerContext* context, const wire::RemoveNodeRequest* request,
                          grpc::ServerWriter<wire::Progress>* writer) override {
    return Change(context, {"RemoveNode", "remove-node"}, writer, [&](Operations& operations) {
      return operations.RemoveNode(request->node(), request->accept_data_loss());
    });
  }

  grpc::Status Drain(grpc::ServerContext* context, const wire::DrainRequest* request,
                     grpc::ServerWriter<wire::Progress>* writer) override {
    return Change(context, {"Drain", "drain"}, writer,
                  [&](Operations& operations) { return operations.Drain(request->node()); });
  }

  grpc::Status Failover(grpc::ServerContext* context, const wire::FailoverRequest* request,
                        grpc::ServerWriter<wire::Progress>* writer) override {
    return Change(context, {"Failover", "failover", CauseScope::kFailover}, writer,
                  [&](Operations& operations) {
                    return operations.Failover(request->force(), request->accept_data_loss());
                  });
  }

  grpc::Status Reshard(grpc::ServerContext* context, const wire::ReshardRequest* request,
                       grpc::ServerWriter<wire::Progress>* writer) override {
    return Change(context, {"Reshard", "reshard"}, writer, [&](Operations& operations) {
      const int slots =
          static_cast<int>(std::min<uint32_t>(request->slots(), slots::kSlotCount + 1));
      return operations.Reshard(request->to(), slots,
                                {request->from().begin(), request->from().end()},
                                request->dry_run());
    });
  }

  grpc::Status Rebalance(grpc::ServerContext* context, const wire::RebalanceRequest* request,
                         grpc::ServerWriter<wire::Progress>* writer) override {
    return Change(context, {"Rebalance", "rebalance"}, writer, [&](Operations& operations) {
      return operations.Rebalance(ReadWeights(*request), request->threshold_percent(),
                                  request->dry_run());
    });
  }

  grpc::Status RebalanceByLoad(grpc::ServerContext* context,
                               const wire::RebalanceByLoadRequest* request,
                               grpc::ServerWriter<wire::Progress>* writer) override {
    const bool by_cpu = request->by() == wire::RebalanceByLoadRequest::CPU;
    const ChangeName name{"RebalanceByLoad",
                          by_cpu ? "rebalance --by cpu" : "rebalance --by memory"};
    return Change(context, name, writer, [&](Operations& operations) {
      const double percent = request->options().threshold_percent();
      return operations.RebalanceByLoad(
          ReadWeights(request->options()),
          {by_cpu ? LoadMetric::kCpu : LoadMetric::kMemory, percent, percent / 2},
          request->options().dry_run());
    });
  }

  grpc::Status CreateDatabase(grpc::ServerContext* context,
                              const wire::CreateDatabaseRequest* request,
                              wire::CreateDatabaseReply* reply) override {
    return Answer(context, "CreateDatabase", reply, [&] {
      const slots::DatabaseName name = FromWire(request->name());
      const absl::Status created = DatabaseCatalog(control_).CreateDatabase(
          name, {request->maxmemory(), request->policy()}, request->on(), request->isolated());
      if (created.ok() && !name.user.empty()) {
        reply->set_unknown_user(!control_.HasUser(name.user).value_or(true));
      }
      return created.ok() ? Fill(name, reply->mutable_database()) : created;
    });
  }

  grpc::Status LimitDatabase(grpc::ServerContext* context,
                             const wire::LimitDatabaseRequest* request,
                             wire::LimitDatabaseReply* reply) override {
    return Answer(context, "LimitDatabase", reply, [&]() -> absl::Status {
      const slots::DatabaseName name = FromWire(request->name());
      if (request->isolated()) {
        if (auto status = DatabaseCatalog(control_).IsolateUser(name); !status.ok()) return status;
      }
      const absl::Status limited = DatabaseCatalog(control_).LimitDatabase(
          name, request->has_maxmemory() ? std::optional(request->maxmemory()) : std::nullopt,
          request->has_policy() ? std::optional(request->policy()) : std::nullopt);
      return limited.ok() ? Fill(name, reply->mutable_database()) : limited;
    });
  }

  grpc::Status DeleteDatabase(grpc::ServerContext* context,
                              const wire::DeleteDatabaseRequest* request,
                              wire::DeleteDatabaseReply*) override {
    return Run(context, "DeleteDatabase",
               [&] { return DatabaseCatalog(control_).DeleteDatabase(FromWire(request->name())); });
  }

  grpc::Status ShareDatabases(grpc::ServerContext* context,
                              const wire::ShareDatabasesRequest* request,
                              wire::ShareDatabasesReply*) override {
    return Run(context, "ShareDatabases",
               [&] { return DatabaseCatalog(control_).ShareDatabases(request->user()); });
  }

  grpc::Status MoveDatabase(grpc::ServerContext* context, const wire::MoveDatabaseRequest* request,
                            grpc::ServerWriter<wire::Progress>* writer) override {
    return Change(context, {"MoveDatabase", "database move"}, writer, [&](Operations& operations) {
      return operations.MoveDatabase(FromWire(request->name()), request->to());
    });
  }

  grpc::Status Sizes(grpc::ServerContext* context, const wire::SizesRequest*,
                     wire::SizesReply* reply) override {
    return Answer(context, "Sizes", reply, [&]() -> absl::Status {
      const auto sizes = control_.SizesOf(slots::NodeId());
      if (sizes.ok()) *reply = ToWire(*sizes);
      return sizes.status();
    });
  }

  grpc::Status Libraries(grpc::ServerContext* context, const wire::LibrariesRequest*,
                         wire::LibrariesReply* reply) override {
    return Answer(context, "Libraries", reply, [&]() -> absl::Status {
      const auto libraries = control_.Libraries();
      if (libraries.ok()) *reply = ToWire(*libraries);
      return libraries.status();
    });
  }

  grpc::Status Modules(grpc::ServerContext* context, const wire::ModulesRequest*,
                       wire::ModulesReply* reply) override {
    return Answer(context, "Modules", reply, [&]() -> absl::Status {
      const auto modules = control_.Modules();
      if (modules.ok()) *reply = ToWire(*modules);
      return modules.status();
    });
  }

  grpc::Status LoadLibrary(grpc::ServerContext* context, const wire::LoadLibraryRequest* request,
                           wire::LoadLibraryReply* reply) override {
    return Answer(context, "LoadLibrary", reply, [&]() -> absl::Status {
      auto name = control_.LoadLibrary(request->text(), request->replace(), kLibrariesTimeout);
      if (name.ok()) reply->set_name(*std::move(name));
      return name.status();
    });
  }

  grpc::Status DeleteLibrary(grpc::ServerContext* context,
                             const wire::DeleteLibraryRequest* request,
                             wire::DeleteLibraryReply*) override {
    return Run(context, "DeleteLibrary",
               [&] { return control_.DeleteLibrary(request->name(), kLibrariesTimeout); });
  }

  grpc::Status Config(grpc::ServerContext* context, const wire::ConfigRequest* request,
                      wire::ConfigReply* reply) override {
    return WithConfig(context, "Config", reply, [&](ConfigControl& config) {
      const auto report = config.Report(request->with_users());
      if (report.ok()) *reply = ToWire(*report);
      return report.status();
    });
  }

  grpc::Status ChangeConfig(grpc::ServerContext* context, const wire::ChangeConfigRequest* request,
                            wire::ChangeConfigReply* reply) override {
    return WithConfig(context, "ChangeConfig", reply, [&](ConfigControl& config) {
      auto edits = FromWire(*request);
      const auto outcome = edits.ok() ? config.Change(*std::move(edits)) : edits.status();
      if (outcome.ok()) *reply = ToWire(*outcome);
      reply->set_bus_is_exposed(config.IsBusExposed());
      return outcome.status();
    });
  }

  grpc::Status RequireModule(grpc::ServerContext* context,
                             const wire::RequireModuleRequest* request,
                             wire::RequireModuleReply* reply) override {
    return WithConfig(context, "RequireModule", reply, [&](ConfigControl& config) {
      const wire::RequiredModule& module = request->module();
      return config.RequireModule({module.name(), module.min_version()}, request->release());
    });
  }

  grpc::Status RotateSecret(grpc::ServerContext* context, const wire::RotateSecretRequest* request,
                            wire::RotateSecretReply* reply) override {
    return WithConfig(context, "RotateSecret", reply, [&](ConfigControl& config) {
      reply->set_bus_is_exposed(config.IsBusExposed());
      return admin::RotateSecret(config, request->secret(), request->keep_old());
    });
  }

  grpc::Status Logs(grpc::ServerContext* context, const wire::LogsRequest* request,
                    grpc::ServerWriter<wire::LogLine>* writer) override {
    return Run(context, "Logs", [&] {
      size_t limit = std::clamp<size_t>(request->lines(), 1, kLogLinesMax);
      for (uint64_t after = 0;; limit = kLogLinesMax) {
        for (const LogEntry& entry : control_.Logs(after, limit)) {
          after = entry.number;
          wire::LogLine line;
          line.set_unix_ms(absl::ToUnixMillis(entry.time));
          line.set_level(entry.level);
          line.set_text(entry.text);
          if (!Send(writer, std::move(line))) return absl::OkStatus();
        }
        if (!request->follow() || !Rest(context, kWatchEveryMin)) return absl::OkStatus();
      }
    });
  }

 private:
  absl::StatusOr<ClusterView> ViewToShow() {
    return options_.urgent != nullptr ? options_.urgent->View() : control_.View();
  }

  absl::Status Fill(wire::ClusterStatus* status) {
    const auto view = ViewToShow();
    if (!view.ok()) return view.status();
    *status = ToWire(*view);
    status->set_stopping(planned_stop_.IsAnnounced(options_.now()));
    return absl::OkStatus();
  }

  absl::Status Fill(const slots::DatabaseName& name, wire::Database* out) {
    const auto view = control_.View();
    if (!view.ok()) return view.status();
    const slots::WholeDatabase* const database = view->FindDatabase(name);
    if (database == nullptr) return NoSuchDatabase(name);
    *out = ToWire(*database, *view);
    return absl::OkStatus();
  }

  // Operations for an RPC that has a single reply, and therefore no progress.
  Operations Silently(grpc::ServerContext* context) {
    return Operations(control_,
                      {.now = options_.now,
                       .sleep = options_.sleep,
                       .cancelled = [this, context] { return stopping_ || context->IsCancelled(); },
                       .report = [](const ProgressReport&) {}});
  }

  absl::Status CheckIsSelf(const std::string& id) const {
    if (options_.self().node.ToHex() == id) return absl::OkStatus();
    return absl::FailedPreconditionError(StrCat("another node has taken the address of ", id));
  }

  // False if the caller has gone or the service stops meanwhile.
  bool Rest(grpc::ServerContext* context, absl::Duration duration) {
    const absl::Time end = options_.now() + duration;
    while (!stopping_ && !context->IsCancelled()) {
      const absl::Duration left = end - options_.now();
      if (left <= absl::ZeroDuration()) return true;
      options_.sleep(std::min(left, kWatchEveryMin));
    }
    return false;
  }

  // Checks the caller and the number of calls, then runs `call`.
  template <typename Call>
  grpc::Status Run(grpc::ServerContext* context, const char* method, Call call) {
    const auto caller = bus::CheckCaller(
        auth_, StrCat("/slotmesh.admin.wire.Admin/", method).c_str(), bus::Sender(), *context);
    if (!caller.ok()) return bus::ToGrpc(caller.status());
    bus::AddAnswerer(auth_, options_.self(), *caller, context);
    grpc::Status status(grpc::StatusCode::RESOURCE_EXHAUSTED,
                        "too many administrative calls at a time");
    if (++calls_ <= kAdminCallsMax) status = bus::ToGrpc(call());
    --calls_;
    return status;
  }

  // As Run(), for a call that fills `reply`.
  template <typename Call>
  grpc::Status Answer(grpc::ServerContext* context, const char* method,
                      google::protobuf::Message* reply, Call call) {
    grpc::Status status = Run(context, method, std::move(call));
    MakeStringsValid(reply);
    return status;
  }

  grpc::Status WithConfig(grpc::ServerContext* context, const char* method,
                          google::protobuf::Message* reply,
                          absl::FunctionRef<absl::Status(ConfigControl&)> call) {
    return Answer(context, method, reply, [&] {
      const auto cause = control_.Explain(CauseScope::kConfig, "the slotmesh tool", {});
      if (options_.config != nullptr) return call(*options_.config);
      return absl::UnimplementedError("the node has no shared configuration");
    });
  }

  template <typename Body>
  grpc::Status Change(grpc::ServerContext* context, const ChangeName& name,
                      grpc::ServerWriter<wire::Progress>* writer, Body body) {
    return Run(context, name.method, [&]() -> absl::Status {
      if (changing_.exchange(true)) {
        return absl::FailedPreconditionError(
            "this node is already changing the cluster for somebody: wait until that is done "
            "(slotmesh watch)");
      }
      const auto cause = control_.Explain(name.scope, StrCat("slotmesh ", name.subcommand), {});
      bool gone = false;
      Operations operations(
          control_, {.now = options_.now,
                     .sleep = options_.sleep,
                     .cancelled = [&] { return gone || stopping_ || context->IsCancelled(); },
                     .report =
                         [&](const ProgressReport& report) {
                           const auto view = control_.View();
                           const auto map = view.ok() ? view->map : slots::SlotMap::Empty();
                           if (!Send(writer, ToWire(report, *map))) gone = true;
                         }});
      const absl::Status status = body(operations);
      changing_ = false;
      return status;
    });
  }

  ClusterControl& control_;
  bus::Authenticator& auth_;
  const AdminServiceOptions options_;
  PlannedStop planned_stop_;
  std::atomic<bool> stopping_ = false;
  std::atomic<bool> changing_ = false;
  std::atomic<int> calls_ = 0;
};

}  // namespace

std::unique_ptr<AdminService> MakeAdminService(ClusterControl* control, bus::Authenticator* auth,
                                               AdminServiceOptions options) {
  return std::make_unique<AdminServiceImpl>(control, auth, std::move(options));
}

}  // namespace slotmesh::admin
