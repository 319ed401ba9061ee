#include "node/replication/failover.h"

#include <limits>

#include "node/engine/server_observer.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr int64_t kForever = std::numeric_limits<int64_t>::max();
// For how long a hand-over waits for the writes that modules run in the background.
constexpr int64_t kModuleWritersMillis = 1000;
// For how long a hand-over waits for a replica with all data to acknowledge the rest of the stream.
// Redis, Valkey and older nodes acknowledge a GETACK's own bytes only a second later.
constexpr int64_t kWholeStreamMillis = 100;

// Behind NAT, replicas on different machines may have the same address and port.
bool IsSameReplica(const ReplicaAddress& a, const ReplicaAddress& b) {
  if (!a.node.is_zero() && !b.node.is_zero()) return a.node == b.node;
  return a.host == b.host && a.port == b.port;
}

}  // namespace

Failover::Target AddressOfReplica(const Replica& replica) {
  const std::string& address = replica.client().address;
  return {replica.options().address.empty() ? address.substr(0, address.rfind(':'))
                                            : replica.options().address,
          static_cast<uint16_t>(replica.options().port), replica.options().node};
}

std::string_view Failover::state_name() const {
  switch (state_) {
    case State::kNone:
      return "no-failover";
    case State::kWaitsForSync:
      return "waiting-for-sync";
    case State::kInProgress:
      return "failover-in-progress";
  }
  return "";
}

// Behind the data, the stream has only PING and GETACK. A target that lacks those loses nothing,
// but this node and the other replicas would be ahead of it, and need a full sync.
uint64_t Failover::OffsetToReach() const {
  const int64_t now_ms = env_.engine.now_ms;
  const bool waited =
      now_ms >= begun_ms_ + kWholeStreamMillis || (deadline_ms_ != 0 && now_ms >= deadline_ms_);
  return waited ? env_.engine.journal.data_offset() : env_.engine.journal.offset();
}

// A replica that has all; if one was named, that one.
Replica* Failover::FindTarget() const {
  for (Replica* replica : env_.replicas.List()) {
    const Target address = AddressOfReplica(*replica);
    if (request_.target.has_value() && !IsSameReplica(address, *request_.target)) continue;
    const bool online = replica->state() == Replica::State::kOnline;
    if (online && replica->acknowledged() >= OffsetToReach() &&
        env_.engine.role->MayTakeOver(address)) {
      return replica;
    }
  }
  return nullptr;
}

std::string Failover::Begin(const Request& request) {
  if (under_way()) return "ERR FAILOVER already in progress.";
  if (env_.engine.replication.is_replica) {
    return "ERR FAILOVER is not valid when server is a replica.";
  }
  if (env_.replicas.count() == 0) return "ERR FAILOVER requires connected replicas.";
  if (request.force && (!request.target.has_value() || request.timeout_ms == 0)) {
    return "ERR FAILOVER with force option requires both a timeout and target HOST and IP to be "
           "set.";
  }
  if (request.target.has_value()) {
    const Replica* found = nullptr;
    for (const Replica* replica : env_.replicas.List()) {
      if (IsSameReplica(AddressOfReplica(*replica), *request.target)) found = replica;
    }
    if (found == nullptr) return "ERR FAILOVER target HOST and PORT is not a replica.";
    if (found->state() != Replica::State::kOnline) {
      return "ERR FAILOVER target replica is not online.";
    }
  }
  request_ = request;
  deadline_ms_ = request.timeout_ms == 0 ? 0 : env_.engine.now_ms + request.timeout_ms;
  begun_ms_ = env_.engine.now_ms;
  state_ = State::kWaitsForSync;
  env_.engine.pause.Start(Pause::Purpose::kFailover, Pause::Kind::kWrite, kForever,
                          env_.engine.now_ms);
  env_.log.Notice("FAILOVER requested.");
  env_.on_begin();
  return {};
}

void Failover::End() {
  state_ = State::kNone;
  request_ = {};
  env_.engine.pause.Lift(Pause::Purpose::kFailover);
  env_.engine.parking.Release(
      [](const ParkingLot::Place& place) { return place.reason == ParkReason::kPause; });
}

void Failover::Abort(std::string_view why) {
  if (!under_way()) return;
  env_.log.Notice(StrCat("Failover aborted: ", why));
  const bool in_progress = state_ == State::kInProgress;
  End();
  if (in_progress) env_.lead();
}

void Failover::Hand(const Target& target) {
  env_.log.Notice(
      StrCat("Failover target ", target.host, ":", target.port, " is synced, failing over."));
  state_ = State::kInProgress;
  env_.follow(target);
}

void Failover::OnAnswer(bool taken_over) {
  if (state_ != State::kInProgress) return;
  if (!taken_over) return Abort("Failover target rejected psync request");
  env_.log.Notice("Failover complete: this node is a replica now.");
  End();
}

bool Failover::AwaitsModules() const {
  const ServerObserver* const modules = env_.engine.observer;
  return modules != nullptr && env_.engine.now_ms < begun_ms_ + kModuleWritersMillis &&
         modules->HasWritersIn(slots::SlotSet::Of(0, slots::kAllSlotCount - 1));
}

void Failover::Tick() {
  if (state_ != State::kWaitsForSync) return;
  const Replica* target = FindTarget();
  if (target != nullptr && !env_.holds_replies() && !AwaitsModules()) {
    return Hand(AddressOfReplica(*target));
  }
  if (deadline_ms_ == 0 || env_.engine.now_ms < deadline_ms_) return;
  if (!request_.force) return Abort("Replica never caught up before timeout");
  env_.log.Notice("Replica failover: time out exceeded, failing over.");
  Hand(Target(*request_.target));
}

}  // namespace slotmesh::node
