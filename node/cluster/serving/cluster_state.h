// What this node serves: the live slot map, the lease, open and fenced slots, as the dispatcher
// asks for them.
//
// Engine thread only. Follows ControlLink's pictures: a new one is taken up between commands.
// Admit() costs some nanoseconds for a slot that is served here and not fenced.
#ifndef SLOTMESH_NODE_CLUSTER_SERVING_CLUSTER_STATE_H_
#define SLOTMESH_NODE_CLUSTER_SERVING_CLUSTER_STATE_H_

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "node/cluster/link/control_link.h"
#include "node/cluster/serving/request_needs.h"
#include "node/engine/engine.h"
#include "node/engine/shard_role.h"
#include "slots/open_slots.h"
#include "slots/redirect.h"
#include "slots/router.h"
#include "slots/slot_map.h"
#include "slots/slot_set.h"

namespace slotmesh::node {

// How much of a slot is held back while it changes hands (SAFETY 20).
enum class Fence : uint8_t {
  kWrites = 0,          // Nothing in it changes; reads go on.
  kWritesAndReads = 1,  // The commit is under way: its outcome is not known here yet.
};

inline constexpr size_t kForgottenMax = 1024;

// Who must be ready before a new picture decides what is served, and acts once it does: migration.
class PictureFollower {
 public:
  virtual ~PictureFollower() = default;
  // `next` is about to be taken up: no request has been admitted by it yet.
  virtual void BeforePicture(const ClusterPicture& next) = 0;
  // It has been; no request has run since BeforePicture.
  virtual void AfterPicture() = 0;
};

// Tracks which replies may be sent in synced mode. It needs each picture that is taken up.
class ReplySafety {
 public:
  virtual ~ReplySafety() = default;
  // A new picture has been taken up.
  virtual void OnPicture() = 0;
};

// By its address, which has brackets if it is an IPv6 one.
slots::IpFamily FamilyOf(const Client& client);

class ClusterState {
 public:
  // Borrows both.
  ClusterState(ControlLink& link, Engine& engine);

  // Takes up the newest picture. True if the map changed. Not to be called within a command.
  bool Refresh();
  // Borrowed; null for none.
  void set_follower(PictureFollower* follower) { follower_ = follower; }
  void set_reply_safety(ReplySafety* safety) { safety_ = safety; }
  // Refresh() calls `before` ahead of all effects of a new map, and `after` behind them.
  void set_on_map(std::function<void()> before, std::function<void()> after) {
    before_map_ = std::move(before);
    after_map_ = std::move(after);
  }

  const ClusterPicture& picture() const { return *picture_; }
  const std::shared_ptr<const ClusterPicture>& shared_picture() const { return picture_; }
  const slots::SlotMap& map() const { return *picture_->map; }
  ControlLink& link() { return link_; }
  const ControlLink& link() const { return link_; }
  // This node's entry and shard in the map; null if it is not a member (or has no shard).
  const slots::NodeInfo* self() const { return view_->self; }
  const slots::ShardInfo* self_shard() const { return view_->self_shard; }
  bool IsMine(slots::Slot slot) const {
    return view_->self_shard != nullptr && map().Owner(slot) == view_->self_shard;
  }
  // What is read of the slot now is read here, and nowhere else.
  bool HasAllOf(slots::Slot slot) const;
  // The shard's slots whose data is here, and whose reads are not fenced. Includes open ones.
  slots::SlotSet ReadableSlots() const;
  // As ReadableSlots().ContainsAll(), in a third of the time.
  bool AreReadable(const slots::SlotSet& slots) const;
  // What a client is told that is not served. REQUIRES: !decision.served().
  std::string RefusalText(const slots::RouteDecision& decision, const Client& client) const;
  // This node is its shard's primary by the map.
  bool IsPrimary() const {
    return view_->self_shard != nullptr && view_->self_shard->primary == self_id();
  }
  // The member is not known to be dead.
  bool IsUp(const slots::NodeId& node) const;
  const PeerHealth* FindPeer(const slots::NodeId& node) const;
  // It was a member in a map seen here, and is none any more (the last kForgottenMax are known).
  bool WasForgotten(const slots::NodeId& node) const;
  bool HasSeenRemoval() const { return !forgotten_.empty(); }

  // cluster_state, and why it is not ok.
  bool ok() const { return down_reason_.empty(); }
  const std::string& down_reason() const { return down_reason_; }
  // May this node take writes now (SAFETY 7)? `now_ns` is monotonic.
  bool HasLease(int64_t now_ns) const {
    return !hands_over_ && link_.lease().Holds(picture_->lease_tenure, now_ns);
  }
  // While this is on, the node has no lease. The control thread gives it up only a moment later,
  // and a write in between would miss the next primary.
  void set_hands_over(bool on) { hands_over_ = on; }
  // True on the primary of at least one slot. For any thread.
  bool serves_slots() const { return serves_slots_; }
  // True on such a primary while it has no lease. For any thread.
  bool LacksLease(int64_t now_ns) const {
    return serves_slots_ && (hands_over_ || !link_.lease().Holds(lease_tenure_, now_ns));
  }
  // True if fenced() is not empty. For any thread.
  bool fences_writes() const { return fences_writes_; }

  const slots::NodeId& self_id() const { return link_.self(); }
  const slots::NodeInfo& own_info() const { return link_.own_info(); }
  // The member as clients are told of it here: of this node, what it says from now on, which the
  // map may not have yet.
  const slots::NodeInfo& Shown(const slots::NodeInfo& member) const {
    return member.id == self_id() ? own_info() : member;
  }

  const slots::OpenSlots& open_slots() const { return open_slots_; }
  void SetFence(const slots::SlotSet& slots, Fence fence);
  // From now on, clients' writes to all slots wait while any slot is fenced.
  void WidenFences() { wide_fences_ = true; }
  bool holds_all_writes() const { return wide_fences_ && fences_writes_; }
  // Lets everyone who waits for these slots try again.
  void LiftFence(const slots::SlotSet& slots);
  // Clients that write to these slots wait until it is said otherwise, in moments: who copies the
  // slots cannot follow them. All else goes on.
  void SlowWrites(const slots::SlotSet& slots, bool slow);
  // The same for modules' commands that lack the flag readonly.
  void HoldModuleWrites(const slots::SlotSet& slots, bool hold);
  // All of these slots' data is staged here and its owner is about to give them up: who asks for
  // them waits for the outcome instead of being sent back to the owner, which may know it before
  // this node does.
  void ExpectSlots(const slots::SlotSet& slots);
  // They have come, or will not: those who wait try again.
  void SettleSlots(const slots::SlotSet& slots);
  const slots::SlotSet& fenced() const { return fenced_writes_; }
  const slots::SlotSet& fenced_reads() const { return fenced_reads_; }
  // This node has just become a primary: who wants to write waits for its lease, which is on its
  // way. Lets them go on once it is there, or does not come. Called now and then.
  void EndWaitForLease();
  // The same for the requests that wait for a restarted node's first map.
  void EndWaitForMap();
  // This node has given up its lease to hand its shard over: who wants to write waits for what
  // comes of it, as EndWaitForLease() has it.
  void AwaitHandOver();
  // Something to do a little later, outside commands: by the next RunLater().
  void Later(std::function<void()> task) {
    later_.push_back(std::move(task));
    NoteTimedWork();
  }
  void RunLater();
  // An idle member has no fast timer. A part calls this when it begins work that needs a tick every
  // few milliseconds, such as a retry.
  void NoteTimedWork() const {
    if (on_timed_work_) on_timed_work_();
  }
  void set_on_timed_work(std::function<void()> start_timer) {
    on_timed_work_ = std::move(start_timer);
  }
  // True while RunLater(), EndWaitForLease() or EndWaitForMap() has something to do.
  bool has_timed_work() const {
    return !later_.empty() || lease_awaited_until_ms_ != 0 || map_awaited_until_ms_ != 0;
  }
  // These are this node's own by the map, but it does not have their data: they are refused until
  // it runs again or they have another owner.
  void RefuseSlots(const slots::SlotSet& slots);

  // ShardRole documents these methods. MemberRole forwards them here.
  Verdict Admit(const SlotRequest& request, const Client& client);
  bool MayAcknowledge();
  int64_t LeaseEndNanos() const { return link_.lease().EndOf(picture_->lease_tenure); }
  bool MayChange(slots::Slot slot);

 private:
  // What is kept of slots that are others' now: subscribers, counters.
  void ForgetSlots();
  void AwaitLease(const ClusterPicture& before);
  void TakeOpenSlots();
  void FindDownReason();
  void FinishRefresh();
  void FenceChanged();
  void ReleaseUnfenced();
  Refusal RefuseOrPark(const slots::RouteDecision& decision, const SlotRequest& request,
                       const Client& client) const;
  bool IsHeld(const SlotRequest& request, const Client& client, bool write) const;
  Verdict AdmitInSlot(const SlotRequest& request, const Client& client, const RequestNeeds& needs);
  Verdict AdmitWithoutKeys(const SlotRequest& request, const Client& client,
                           const RequestNeeds& needs);
  // True if the request should wait, because a lease or the end of a hand-over is on its way.
  bool AwaitsLease(const SlotRequest& request, const Client& client) const;

  ControlLink& link_;
  Engine& engine_;
  std::shared_ptr<const ClusterPicture> picture_;
  std::deque<slots::NodeId> forgotten_;
  slots::OpenSlots open_slots_;
  std::optional<slots::RoutingView> view_;
  // Ignores cluster_state, because a whole database depends on no other shard.
  std::optional<slots::RoutingView> whole_view_;
  std::string down_reason_;
  slots::SlotSet expected_;
  slots::SlotSet fenced_writes_;
  slots::SlotSet fenced_reads_;
  slots::SlotSet refused_;
  slots::SlotSet slowed_;
  slots::SlotSet held_for_modules_;
  bool any_fence_ = false;  // Any of the four is not empty.
  bool wide_fences_ = false;
  // A module's thread may read these four without the engine's lock.
  std::atomic<bool> hands_over_ = false;
  std::atomic<bool> fences_writes_ = false;
  std::atomic<bool> serves_slots_ = false;
  std::atomic<uint64_t> lease_tenure_ = 0;  // The picture's.
  int64_t lease_awaited_until_ms_ = 0;      // 0: it is not.
  // After a restart, requests wait this long for the first map. 0 once the wait has ended.
  int64_t map_awaited_until_ms_ = 0;
  std::vector<std::function<void()>> later_;
  std::function<void()> on_timed_work_;
  std::function<void()> before_map_;
  std::function<void()> after_map_;
  PictureFollower* follower_ = nullptr;
  ReplySafety* safety_ = nullptr;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_SERVING_CLUSTER_STATE_H_
