#include "node/member/administration.h"

#include <functional>
#include <string>
#include <thread>

#include "node/member/bus_access.h"

namespace slotmesh::node {

Administration::Administration(const MemberEnvironment& env, bus::Authenticator& auth,
                               const ClusterFamily& family, slots::BootId boot, uint64_t seed)
    : env_(env),
      auth_(auth),
      control_(ClusterAdmin::Make(
          env,
          {.auth = auth,
           .causes = causes_,
           .family = family,
           .events = [this]() -> MemberEvents& { return *events_; },
           .build_view = [this] { return observer_->BuildView(); },
           .update_stranded_slots =
               [this] { observer_->ReportLeftovers(own_proposals_->FindLeftoverSlots()); },
           .report_scale_down = [this](uint32_t limit) { observer_->ReportScaleDown(limit); },
           .synced_writes = [this]() -> SyncedWrites& { return *synced_writes_; },
           .discard_former_copy =
               [this] {
                 copy_keeper_->AcceptLoss();
                 own_proposals_->held_slots().AcceptLoss();
               },
           .close_bus = std::bind_front(&Administration::CloseBus, this, /*only_if_open=*/false),
           .seed = seed})),
      urgent_(env, auth, [this] { return observer_->BuildView(); }),
      config_({.engine = env.engine,
               .settings = env.settings,
               .executor = env.executor,
               .causes = causes_,
               .config = [this]() -> MemberConfig& { return *shared_; },
               .state = [&family]() -> ClusterState& { return *family.state; },
               .close_open_bus =
                   std::bind_front(&Administration::CloseBus, this, /*only_if_open=*/true),
               .bus_is_exposed = IsBusExposed(env.engine.config)}),
      rehearsed_{env,       family,  auth,
                 *control_, config_, [this]() -> const MemberConfig& { return *shared_; }},
      service_(admin::MakeAdminService(control_.get(), &auth, ServiceOptions(boot))) {}

admin::AdminServiceOptions Administration::ServiceOptions(slots::BootId boot) {
  const auto self = [this, boot] {
    bus::Sender sender;
    sender.boot = boot;
    if (ControlDriver* const driver = driver_) sender.node = driver->self_now();
    return sender;
  };
  return {.self = self,
          .now = [this] { return absl::FromUnixMicros(env_.engine.clock.WallMicros()); },
          .sleep =
              [](absl::Duration time) {
                std::this_thread::sleep_for(absl::ToChronoMicroseconds(time));
              },
          .urgent = &urgent_,
          .config = &config_,
          .check_restart = env_.check_restart,
          .log = [this](const std::string& line) { env_.log.Warning(line); },
          .rehearse =
              [this](const admin::Rehearsal::OnStep& would) {
                return admin::Rehearsal{RehearseCluster(rehearsed_, would),
                                        RehearseConfig(rehearsed_, would)};
              }};
}

void Administration::Attach(ControlDriver& driver, ClusterObserver& observer, MemberConfig& shared,
                            MemberEvents& events, SyncedWrites& synced_writes,
                            OwnProposals& own_proposals, CopyKeeper& copy_keeper) {
  driver_ = &driver;
  observer_ = &observer;
  shared_ = &shared;
  events_ = &events;
  synced_writes_ = &synced_writes;
  own_proposals_ = &own_proposals;
  copy_keeper_ = &copy_keeper;
}

void Administration::Stop() {
  service_->Stop();
  env_.executor.Stop();
  user_calls_.Stop();
  driver_ = nullptr;
}

void Administration::CloseBus(bool only_if_open, const ControlLink::Done& done) {
  const bool needed = auth_.asks_for_secret() ? !only_if_open : WantsSecret(env_.engine);
  needed ? driver_.load()->CloseBus(done) : done(absl::OkStatus());
}

}  // namespace slotmesh::node
