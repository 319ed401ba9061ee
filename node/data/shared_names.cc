#include "node/data/shared_names.h"

#include <utility>

#include "node/data/hash.h"
#include "node/data/size_class.h"

namespace slotmesh::node {

NameList::NameList(NameList& parent, std::string_view name, uint64_t fingerprint)
    : names_(parent.names_), parent_(&parent), fingerprint_(fingerprint) {
  parent.Retain();
  names_.Append(ElementPack::Element(name));
  last_name_ = {reinterpret_cast<const char*>(names_.end()) - name.size(), name.size()};
}

void NameList::Release() {
  NameList* list = this;
  while (list != nullptr && list->references_.fetch_sub(1, std::memory_order_acq_rel) == 1)
    delete std::exchange(list, list->parent_);
}

size_t NameList::MemoryUsage() const {
  return RoundToSizeClass(sizeof(NameList)) + names_.MemoryUsage();
}

SharedNames::SharedNames(uint64_t hash_seed) : root_(new NameList) {
  root_->fingerprint_ = hash_seed;
}

SharedNames::~SharedNames() {
  for (NameList* list : lists_) {
    list->recent_child_ = nullptr;
    list->Release();
  }
  root_->Release();
}

bool SharedNames::CountRequest(uint64_t fingerprint) {
  candidates_.resize(kCandidates);
  const auto tag = static_cast<uint16_t>(fingerprint / kCandidates);
  Candidate& candidate = candidates_[fingerprint % kCandidates];
  if (candidate.tag != tag) {
    if (candidate.points > 0 && --candidate.points > 0) return false;
    candidate.tag = tag;
  }
  candidate.points += 2;
  if (candidate.points / 2 < kRequestsToCreate + list_bytes_ / kBytesPerFurtherRequest)
    return false;
  candidate = {};
  return true;
}

NameList* SharedNames::FindOrCreate(NameList& parent, std::string_view name) {
  const ElementPack::Element element(name);
  if (!element.is_short_string() || parent.names_.count() == NameList::kNamesMax) return nullptr;
  const uint64_t fingerprint = HashBytes(name, parent.fingerprint_);
  if (const auto known = by_fingerprint_.find(fingerprint); known != by_fingerprint_.end()) {
    // If two lists have one fingerprint, only the first is shared.
    if (known->second->parent_ != &parent || known->second->last_name_ != name) return nullptr;
    return parent.recent_child_ = known->second;
  }
  if (list_bytes_ >= kListBytesMax) return nullptr;
  const bool is_due = CountRequest(fingerprint);
  parent.sweeps_to_stay_ = is_due ? 0 : kSweepsWhileGrowing;
  if (!is_due || parent.names_.Find(element).at != nullptr) return nullptr;
  NameList* const list = lists_.emplace_back(new NameList(parent, name, fingerprint));
  by_fingerprint_.emplace(fingerprint, list);
  list_bytes_ += list->MemoryUsage();
  return parent.recent_child_ = list;
}

NameList* SharedNames::Without(NameList& list, uint32_t index) {
  if (index + 1 == list.names_.count()) return list.parent_;
  NameList* const rest = Without(*list.parent_, index);
  return rest == nullptr ? nullptr : Extend(*rest, list.last_name_);
}

void SharedNames::FreeUnused() {
  // Children come first, so that one pass also frees their parents.
  for (size_t i = lists_.size(); i-- > 0;) {
    NameList* const list = lists_[i];
    if (list->sweeps_to_stay_ > 0 && --list->sweeps_to_stay_ > 0) continue;
    if (list->references_.load(std::memory_order_acquire) > 1) continue;
    if (list->parent_->recent_child_ == list) list->parent_->recent_child_ = nullptr;
    by_fingerprint_.erase(list->fingerprint_);
    list_bytes_ -= list->MemoryUsage();
    list->Release();
    lists_[i] = nullptr;
  }
  if (std::erase(lists_, nullptr) == 0 || lists_.size() > lists_.capacity() / 4) return;
  lists_.shrink_to_fit();
  by_fingerprint_.rehash(0);
}

size_t SharedNames::MemoryUsage() const {
  // The map has a control byte for each slot.
  const size_t map_bytes =
      by_fingerprint_.capacity() * (sizeof(decltype(by_fingerprint_)::value_type) + 1);
  return list_bytes_ + map_bytes + lists_.capacity() * sizeof(uintptr_t) +
         candidates_.capacity() * sizeof(Candidate);
}

}  // namespace slotmesh::node
