#include "node/cluster/policy/former_copy.h"

#include <algorithm>
#include <utility>

#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// For a replica that has just started: the shard whose copy its files hold, if that is not its own.
// A lagging replica may have keys of slots that have moved, but then also keys of its own shard.
const slots::ShardInfo* ShardOfFiles(const slots::SlotMap& map, const slots::ShardInfo& own,
                                     FormerCopy::KeyCounter count_keys) {
  if (count_keys(own.slots) > 0) return nullptr;
  const slots::ShardInfo* found = nullptr;
  uint64_t most = 0;
  for (const slots::ShardInfo& shard : map.data().shards) {
    const uint64_t keys = count_keys(shard.slots);
    if (keys > most) found = &shard;
    most = std::max(most, keys);
  }
  return found;
}

}  // namespace

FormerCopy::Output FormerCopy::Step(const Input& input, KeyCounter count_keys) {
  NoticeDeparture(input, count_keys);
  if (!retained_.has_value()) return {};
  const slots::SlotMap& map = *input.picture.map;
  const slots::ShardInfo* const own = map.ShardOf(input.self);
  const bool is_primary = own != nullptr && own->primary == input.self;
  // The keys are in use again, because the node has returned to its shard or has got slots.
  if (own != nullptr &&
      (own->id == retained_->question.shard || (is_primary && !own->slots.empty()))) {
    retained_.reset();
    return {};
  }
  const slots::ShardInfo* const former = map.FindShard(retained_->question.shard);
  const bool is_dissolved = own != nullptr && map.version().log == retained_->log &&
                            (former == nullptr || !former->slots.Intersects(retained_->slots));
  retained_->keys = count_keys(retained_->slots);
  retained_->released |= is_dissolved || retained_->keys == 0;

  if (!retained_->released) {
    if (retained_->asking || input.now_ms < retained_->ask_at_ms) return {};
    retained_->asking = true;
    return {.ask = retained_->question};
  }
  if (own == nullptr || (is_primary && !input.may_drop_keys)) return {};
  const uint64_t keys = std::exchange(retained_, std::nullopt)->keys;
  Output out{.drop_keys = is_primary};
  if (keys > 0)
    out.note =
        StrCat("This node has left its shard, and removes its copy of ", Counted(keys, "key"));
  return out;
}

void FormerCopy::NoticeDeparture(const Input& input, KeyCounter count_keys) {
  const ClusterPicture& picture = input.picture;
  const slots::ShardInfo* const own = picture.map->ShardOf(input.self);
  const bool is_replica = own != nullptr && own->primary != input.self;
  const bool has_left = replica_map_ != nullptr && (own == nullptr || own->id != replica_of_);
  if (has_left && !retained_.has_value()) {
    Retain(*replica_map_, *replica_view_, *replica_map_->FindShard(replica_of_), input);
  } else if (is_replica && !has_role_) {
    if (const slots::ShardInfo* const former = ShardOfFiles(*picture.map, *own, count_keys)) {
      Retain(*picture.map, *picture.decided, *former, input);
      // The files do not say which processes ran at the change.
      for (Witness& witness : retained_->question.witnesses) witness.boot = 0;
    }
  }
  has_role_ |= own != nullptr;
  replica_map_ = is_replica ? picture.map : nullptr;
  replica_view_ = is_replica ? picture.decided : nullptr;
  if (is_replica) replica_of_ = own->id;
}

void FormerCopy::Retain(const slots::SlotMap& map, const ledger::View& decided,
                        const slots::ShardInfo& shard, const Input& input) {
  Question question{.number = ++questions_, .shard = shard.id, .offset = input.offset};
  if (const slots::NodeInfo* const primary = map.PrimaryOf(shard))
    question.witnesses.push_back({*primary, shard.primary_boot, /*is_primary=*/true});
  for (const slots::NodeId& id : shard.replicas) {
    const ledger::NodeBoot process{id, decided.BootOf(id)};
    if (id != input.self && decided.FindInSync(shard.id)->Has(process))
      question.witnesses.push_back({*map.FindNode(id), process.boot});
  }
  retained_ = {.question = std::move(question), .log = map.version().log, .slots = shard.slots};
}

std::string FormerCopy::OnAnswer(uint64_t number, bool confirmed, int64_t now_ms) {
  if (!retained_.has_value() || retained_->question.number != number) return "";
  retained_->asking = false;
  retained_->released |= confirmed;
  if (retained_->released) return "";
  const bool is_first = retained_->pause_ms == 0;
  retained_->pause_ms = std::clamp(2 * retained_->pause_ms, kPauseMillisMin, kPauseMillisMax);
  retained_->ask_at_ms = now_ms + retained_->pause_ms;
  if (!is_first) return "";
  return StrCat("This node has left the shard ", retained_->question.shard.ToHex(),
                ", but retains its copy of ", Counted(retained_->keys, "key"),
                ", because no member of that shard has confirmed another. slotmesh check on this "
                "node shows what to do");
}

void FormerCopy::AcceptLoss() {
  if (retained_.has_value()) retained_->released = true;
}

FormerCopy::State FormerCopy::state() const {
  if (!retained_.has_value()) return State::kNone;
  return retained_->released || retained_->pause_ms == 0 ? State::kSettling : State::kUnconfirmed;
}

}  // namespace slotmesh::node
