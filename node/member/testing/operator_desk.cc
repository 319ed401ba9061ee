#include "node/member/testing/operator_desk.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "admin/service/method.h"
#include "admin/service/testing/typed_line.h"
#include "admin/view/testing/fake_control.h"
#include "node/cluster/link/promotion.h"
#include "node/cluster/policy/lost_shard.h"
#include "node/member/accept_empty.h"
#include "node/member/admin_requests.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

using Claims = std::map<int, std::shared_ptr<admin::LayoutClaim>>;

// One node's ClusterControl. FakeControl supplies the methods that the search never calls.
class WorldControl : public admin::FakeControl {
 public:
  using NodeId = slots::NodeId;
  using ShardId = slots::ShardId;

  WorldControl(OperatorWorld& world, int self, const Claims& claims,
               OperatorDesk::BeforeStep before_step)
      : FakeControl({}),
        world_(world),
        self_(self),
        claims_(claims),
        before_step_(std::move(before_step)) {}

  bool IsInterrupted() const { return interrupted_ || !world_.Runs(self_); }

  absl::StatusOr<admin::ClusterView> View() override {
    RETURN_IF_ERROR(Step());
    return world_.ViewOf(self_);
  }
  absl::StatusOr<admin::Holdings> HoldingsOf(const NodeId& node) override {
    RETURN_IF_ERROR(Step());
    return world_.HoldingsOf(NumberOf(node));
  }
  absl::StatusOr<admin::DataSizes> SizesOf(const NodeId&) override { return admin::DataSizes(); }
  std::vector<admin::RunningChange> ChangesOfOthers() override {
    Step().IgnoreError();
    std::vector<admin::RunningChange> changes;
    for (const auto& [number, claim] : claims_) {
      if (number != self_ && world_.Runs(number) && !claim->own().description.empty())
        changes.push_back(claim->own());
    }
    return changes;
  }

  absl::Status Meet(const std::string&, uint16_t port, uint16_t, absl::Duration) override {
    RETURN_IF_ERROR(Step());
    const int number = port - machine_sim::InfoOf(0).port;
    // The tool refuses a node that is silent, or that has keys and is no member.
    if (world_.Runs(number) && world_.IsMember(number)) return absl::OkStatus();
    if (!world_.Runs(number) || !world_.node(number).keys.empty())
      return absl::FailedPreconditionError("it cannot join");
    RETURN_IF_ERROR(
        world_.Commit(ledger::MemberJoined{machine_sim::InfoOf(number), world_.node(number).boot}));
    return MakeShardFor(number);
  }
  absl::Status Forget(const NodeId& node, absl::Duration) override {
    RETURN_IF_ERROR(Step());
    return world_.Commit(ChangeToForget(Picture(), node));
  }
  absl::Status AssignReplicas(const std::vector<std::pair<NodeId, ShardId>>& assignments,
                              absl::Duration) override {
    RETURN_IF_ERROR(Step());
    for (const auto& [node, shard] : assignments)
      RETURN_IF_ERROR(world_.Commit(ChangeToAssignReplica(Picture(), node, shard)));
    return absl::OkStatus();
  }
  absl::Status AssignSlots(const std::vector<std::pair<ShardId, slots::SlotSet>>& assignments,
                           absl::Duration) override {
    RETURN_IF_ERROR(Step());
    for (const auto& [shard, slots] : assignments)
      RETURN_IF_ERROR(world_.Commit(ChangeToAssignSlots(Picture(), shard, slots)));
    return absl::OkStatus();
  }
  absl::Status DetachMember(const slots::NodeInfo& replica) override {
    RETURN_IF_ERROR(Step());
    RETURN_IF_ERROR(NeedsDetach(Picture(), replica.id).status());
    RETURN_IF_ERROR(MakeShardFor(NumberOf(replica.id)));
    world_.Sleep(3 * OperatorWorld::kTick);  // Until it has had its first answer.
    return absl::OkStatus();
  }
  absl::Status DiscardFormerCopy(const NodeId& node) override {
    world_.node(NumberOf(node)).former_copy.AcceptLoss();
    return absl::OkStatus();
  }
  absl::Status GiveUpShard(const NodeId& primary, absl::Duration) override {
    for (;;) {
      RETURN_IF_ERROR(Step());
      ASSIGN_OR_RETURN(const auto step, NextStepToGiveUp(Picture(), machine_sim::NodeOf(self_),
                                                         world_.ShardKeys(self_), primary));
      if (!step.has_value()) return absl::OkStatus();
      RETURN_IF_ERROR(world_.Commit(*step));
    }
  }

  absl::StatusOr<std::string> StartMove(const ShardId& from, const ShardId& to,
                                        const slots::SlotSet& slots, absl::Duration) override {
    RETURN_IF_ERROR(Step());
    ASSIGN_OR_RETURN(const ledger::MoveSide source, SideOf(from));
    ASSIGN_OR_RETURN(const ledger::MoveSide target, SideOf(to));
    const slots::PlanId plan = NewId<slots::PlanId>();
    RETURN_IF_ERROR(world_.Commit(ledger::MovePlanned{plan, slots, source, target}));
    RETURN_IF_ERROR(world_.Commit(ledger::MoveCommitted{plan, source, target}));
    world_.MoveKeys(slots, NumberOf(world_.map().FindShard(from)->primary),
                    NumberOf(world_.map().FindShard(to)->primary));
    return plan.ToHex();
  }
  absl::StatusOr<admin::MoveState> FindMove(const std::string&) override {
    return admin::MoveState{.stage = admin::MoveStage::kCommitted};
  }
  absl::StatusOr<admin::MoveTotals> TotalsOf(const std::string&, const NodeId&) override {
    return admin::MoveTotals();
  }

  absl::Status Failover(bool force, bool accept_data_loss, absl::Duration) override {
    return Promote(self_, force, accept_data_loss);
  }
  absl::Status PromoteMember(const slots::NodeInfo& replica, const std::string&) override {
    return Promote(NumberOf(replica.id), /*force=*/false, /*accept_data_loss=*/false);
  }
  absl::StatusOr<NodeId> AcceptEmpty(bool accept_data_loss, absl::Duration) override {
    RETURN_IF_ERROR(Step());
    ASSIGN_OR_RETURN(const AcceptEmptyDecision decision,
                     DecideAcceptEmpty(Picture(), {.self = machine_sim::NodeOf(self_),
                                                   .accept_data_loss = accept_data_loss,
                                                   .reported_keys = [](const NodeId&) {
                                                     return std::optional<uint64_t>();
                                                   }}));
    if (!decision.promotion.has_value()) {
      if (decision.accepts_data && Picture().data_missing) world_.node(self_).lacks_files = false;
      return NodeId();
    }
    RETURN_IF_ERROR(world_.Commit(*decision.promotion));
    return decision.promotion->primary.node;
  }

 private:
  absl::Status Step() {
    if (before_step_ != nullptr) interrupted_ |= before_step_();
    return world_.Runs(self_) ? absl::OkStatus() : absl::UnavailableError("the asked node is gone");
  }
  ClusterPicture Picture() const { return world_.PictureOf(self_); }
  int NumberOf(const NodeId& node) const {
    return node.is_zero() ? self_ : OperatorWorld::NumberOf(node);
  }
  // Each commit that takes one raises the map's sequence.
  template <typename Id>
  Id NewId() const {
    std::string bytes = StrCat(world_.map().version().sequence);
    bytes.resize(20, 'x');
    return Id::FromBytes(bytes);
  }
  absl::Status MakeShardFor(int number) {
    return world_.Commit(ledger::ShardCreated{
        NewId<ShardId>(), {machine_sim::NodeOf(number), world_.node(number).boot}});
  }
  absl::StatusOr<ledger::MoveSide> SideOf(const ShardId& id) const {
    const slots::ShardInfo* const shard = world_.map().FindShard(id);
    if (shard == nullptr || !world_.Runs(NumberOf(shard->primary)) ||
        !world_.Serves(NumberOf(shard->primary)))
      return absl::FailedPreconditionError("the move was aborted");
    return ledger::MoveSide{id, shard->epoch, shard->primary_boot};
  }

  // Follows CheckFailover() and BeginFailover(), which need an engine.
  absl::Status Promote(int number, bool force, bool accept_data_loss) {
    RETURN_IF_ERROR(Step());
    const ClusterPicture picture = Picture();
    const ledger::NodeBoot next{machine_sim::NodeOf(number), world_.node(number).boot};
    const slots::ShardInfo* const shard = picture.map->ShardOf(next.node);
    const bool is_current = shard != nullptr && world_.OfferedOffset(number) > 0 &&
                            MayBePromoted(*picture.decided, *shard, next);
    const bool may_serve = is_current || (accept_data_loss && world_.ShardKeys(number) > 0);
    if (!world_.Runs(number) || !may_serve || shard->primary == next.node)
      return absl::FailedPreconditionError("this replica cannot take over");
    if (force) return world_.Commit(PromoteWithLoss(*picture.decided, *shard, next));
    if (!world_.node(number).linked || !world_.Runs(NumberOf(shard->primary)))
      return absl::FailedPreconditionError("the primary is down");
    return world_.Commit(
        PromoteOnRequest(*picture.decided, *shard, next, [](const NodeId&) { return true; }));
  }

  OperatorWorld& world_;
  const int self_;
  const Claims& claims_;
  const OperatorDesk::BeforeStep before_step_;
  bool interrupted_ = false;
};

int NumberAt(const std::string& address) {
  return admin::PortIn(address) - machine_sim::InfoOf(0).port;
}

// "slotmesh call NODE CLUSTER FORGET|REPLICATE ID". Neither command has a guard.
absl::Status CallCluster(OperatorWorld& world, const admin::TypedLine& line) {
  const int asked = NumberAt(line.words[2]);
  const slots::NodeId named = *slots::NodeId::FromHex(line.words[5]);
  const slots::ShardInfo* const shard = world.map().ShardOf(named);
  if (!world.Runs(asked) || !world.IsMember(asked) || shard == nullptr)
    return absl::NotFoundError("no such member");
  const ClusterPicture picture = world.PictureOf(asked);
  if (line.Has("FORGET")) return world.Commit(ChangeToForget(picture, named));
  return world.Commit(ChangeToAssignReplica(picture, machine_sim::NodeOf(asked), shard->id));
}

}  // namespace

std::string OperatorDesk::AddressOf(int number) {
  return admin::AddressOf(machine_sim::InfoOf(number));
}

absl::Status OperatorDesk::Type(const std::string& text, int asked, const BeforeStep& before_step) {
  const admin::TypedLine line(text);
  if (line.words[1] == "call") return CallCluster(world_, line);
  if (line.Has("--node")) asked = NumberAt(line.After("--node"));
  if (line.words[1] == "failover") asked = NumberAt(line.words[2]);
  if (!world_.Runs(asked) || !world_.IsMember(asked))
    return absl::UnavailableError("no member answers there");
  std::shared_ptr<admin::LayoutClaim>& claim = claims_[asked];
  if (claim == nullptr) claim = std::make_shared<admin::LayoutClaim>();
  WorldControl control(world_, asked, claims_, before_step);
  // A wait polls in ticks, because nothing changes between two of them.
  const auto sleep = [this](absl::Duration time) {
    world_.Sleep(std::max(time, OperatorWorld::kTick));
  };
  admin::ServiceState state{.control = control,
                            .options = {.now = [this] { return world_.now(); }, .sleep = sleep},
                            .layout = claim};
  // The operator waits for two minutes at most.
  const auto has_gone = [&, end = world_.now() + absl::Minutes(2)] {
    return control.IsInterrupted() || world_.now() > end;
  };
  return admin::RunTypedLine(line, state, has_gone);
}

}  // namespace slotmesh::node
