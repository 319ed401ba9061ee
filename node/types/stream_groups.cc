#include "node/types/stream_groups.h"

#include "slots/base/check.h"

namespace slotmesh::node {
namespace {

// Of what was given back; enough follow until 0.
constexpr int64_t kFirstPlace = INT64_MIN / 2;

}  // namespace

StreamConsumer* StreamGroup::FindConsumer(std::string_view name) const {
  const auto found = consumers_.find(name);
  return found == consumers_.end() ? nullptr : found->second.get();
}

StreamConsumer* StreamGroup::AddConsumer(std::string_view name, int64_t now_ms) {
  auto consumer = std::make_unique<StreamConsumer>();
  consumer->name = name;
  consumer->seen_ms = now_ms;
  const auto [at, is_new] = consumers_.try_emplace(std::string(name), std::move(consumer));
  CHECK(is_new);
  return at->second.get();
}

size_t StreamGroup::RemoveConsumer(StreamConsumer* consumer) {
  const size_t count = consumer->pending.size();
  for (const StreamId id : consumer->pending) {
    const auto pending = pending_.find(id);
    if (by_delivery_) by_delivery_->erase({pending->second.delivered_ms, id});
    pending_.erase(pending);
  }
  consumers_.erase(consumers_.find(consumer->name));
  return count;
}

const StreamPending* StreamGroup::FindPending(StreamId id) const {
  const auto found = pending_.find(id);
  return found == pending_.end() ? nullptr : &found->second;
}

StreamGroup::ByTime* StreamGroup::TimesWith(const StreamPending& pending) {
  if (pending.given_back()) return &given_back_;
  return by_delivery_ ? &*by_delivery_ : nullptr;
}

void StreamGroup::Put(StreamId id, const StreamPending& pending) {
  // New ones come at the end.
  const auto hint =
      pending_.empty() || pending_.rbegin()->first < id ? pending_.end() : pending_.lower_bound(id);
  StreamPending& old = pending_.try_emplace(hint, id)->second;
  if (ByTime* times = TimesWith(old)) times->erase({old.delivered_ms, id});
  // A consumer's set stays as it is if nothing changes: somebody may be walking it.
  if (old.consumer != pending.consumer) {
    if (old.consumer != nullptr) old.consumer->pending.erase(id);
    if (pending.consumer != nullptr) {
      pending.consumer->pending.insert(pending.consumer->pending.end(), id);
    }
  }
  old = pending;
  if (ByTime* times = TimesWith(old)) times->emplace_hint(times->end(), old.delivered_ms, id);
}

void StreamGroup::Assign(StreamId id, StreamConsumer* consumer, int64_t delivered_ms,
                         uint64_t deliveries) {
  Put(id, {consumer, delivered_ms, deliveries});
}

void StreamGroup::GiveBack(StreamId id, uint64_t deliveries) {
  const int64_t place = given_back_.empty() ? kFirstPlace : given_back_.rbegin()->first + 1;
  Put(id, {nullptr, place, deliveries});
}

const StreamGroup::ByTime& StreamGroup::ByDelivery() {
  if (by_delivery_) return *by_delivery_;
  by_delivery_.emplace();
  for (const auto& [id, pending] : pending_) {
    if (!pending.given_back()) by_delivery_->emplace(pending.delivered_ms, id);
  }
  return *by_delivery_;
}

bool StreamGroup::RemovePending(StreamId id) {
  const auto found = pending_.find(id);
  if (found == pending_.end()) return false;
  const StreamPending& pending = found->second;
  if (ByTime* times = TimesWith(pending)) times->erase({pending.delivered_ms, id});
  if (!pending.given_back()) pending.consumer->pending.erase(id);
  pending_.erase(found);
  return true;
}

std::unique_ptr<StreamGroup> StreamGroup::Copy() const {
  auto copy = std::make_unique<StreamGroup>(last_id, entries_read);
  for (const auto& [name, consumer] : consumers_) {
    StreamConsumer* const twin = copy->AddConsumer(name, consumer->seen_ms);
    twin->active_ms = consumer->active_ms;
    twin->pending = consumer->pending;
    for (const StreamId id : twin->pending) {
      copy->pending_.emplace(id, pending_.at(id)).first->second.consumer = twin;
    }
  }
  copy->given_back_ = given_back_;
  for (const auto& [place, id] : given_back_) copy->pending_.emplace(id, pending_.at(id));
  return copy;
}

StreamGroup* StreamGroup::Relocate(MemoryMover& mover) {
  for (auto& [name, consumer] : consumers_) {
    consumer = std::make_unique<StreamConsumer>(*consumer);
    for (const StreamId id : consumer->pending) pending_.at(id).consumer = consumer.get();
  }
  RebuildIfSmall(consumers_);
  RebuildIfSmall(pending_);
  RebuildIfSmall(given_back_);
  if (by_delivery_) RebuildIfSmall(*by_delivery_);
  return mover.Move(this);
}

size_t StreamGroup::MemoryUsage(size_t samples) const {
  size_t seen = 0;
  size_t of_consumers = 0;
  for (const auto& [name, consumer] : consumers_) {
    of_consumers += sizeof(StreamConsumer) + 2 * (sizeof(name) + name.size());
    if (++seen == samples) break;
  }
  if (seen > 0) of_consumers = of_consumers * consumers_.size() / seen;
  const size_t owned = pending_.size() - given_back_.size();
  const size_t bytes = sizeof(StreamGroup) + of_consumers + owned * sizeof(StreamId);
  const size_t by_time = given_back_.size() + (by_delivery_ ? by_delivery_->size() : 0);
  return bytes + pending_.size() * sizeof(Pending::value_type) +
         by_time * sizeof(ByTime::value_type);
}

void StreamGroup::CheckInvariants() const {
  CHECK_GE(entries_read, kReadUnknown);
  size_t owned = 0;
  for (const auto& [name, consumer] : consumers_) {
    CHECK(name == consumer->name);
    owned += consumer->pending.size();
    for (const StreamId id : consumer->pending) {
      const StreamPending* pending = FindPending(id);
      CHECK(pending != nullptr && pending->consumer == consumer.get());
    }
  }
  CHECK_EQ(owned + given_back_.size(), pending_.size());
  for (const auto& [place, id] : given_back_) {
    const StreamPending* pending = FindPending(id);
    CHECK(pending != nullptr && pending->given_back() && pending->delivered_ms == place);
    CHECK_LT(place, 0);
  }
  if (!by_delivery_) return;
  CHECK_EQ(by_delivery_->size(), owned);
  for (const auto& [time, id] : *by_delivery_) CHECK_EQ(pending_.at(id).delivered_ms, time);
}

}  // namespace slotmesh::node
