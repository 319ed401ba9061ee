#include "node/search/indexes/snapshot.h"

#include <vector>

#include "node/search/indexes/index.h"

namespace slotmesh::node::search {

Snapshot::Snapshot(const Index& index, Needs needs)
    : index_(index),
      needs_(needs),
      version_(index.version_),
      size_(index.size_),
      used_slots_(index.used_slots_),
      segments_(index.segments_.size()) {
  for (size_t number = 0; number < segments_.size(); ++number) {
    const std::shared_ptr<Segment>& segment = index.segments_[number];
    if (segment != nullptr && segment->live_count() > 0)
      segments_[number] = {segment, segment->ShareLiveDocs()};
  }
  if (needs.keys) index.key_readers_.push_back(this);
  if (needs.vectors) index.vector_readers_.push_back(this);
}

Snapshot::~Snapshot() {
  if (needs_.keys) std::erase(index_.key_readers_, this);
  if (needs_.vectors) std::erase(index_.vector_readers_, this);
}

DocSet Snapshot::AllDocuments() const {
  DocSet docs;
  for (size_t number = segments_.size(); number-- > 0;) {
    if (segments_[number].live != nullptr) docs.segment(number) = segments_[number].live->docs;
  }
  return docs;
}

std::optional<DocId> Snapshot::Find(const HashedName& key) const {
  const std::optional<DocId> latest = index_.Find(key);
  if (latest && Contains(*latest)) return latest;
  return removed_.Find(key, [this](DocId doc) { return index_.KeyOf(doc); });
}

bool Snapshot::is_latest() const { return version_ == index_.version_; }

bool Snapshot::has_all_vectors() const { return is_latest() && index_.removed_vectors_.empty(); }

bool Snapshot::IsUpToDate(const Entry& entry, UnixMillis now) const {
  const std::optional<DocId> doc = index_.Find(HashedName(entry.key()));
  return doc && Contains(*doc) && index_.HasContentOf(*doc, entry, now);
}

size_t Snapshot::MemoryUsage() const {
  size_t bytes = segments_.size() * sizeof(SegmentView) + removed_.MemoryUsage();
  for (const SegmentView& view : segments_) {
    // Several snapshots may share a set that its segment has replaced.
    if (view.live != nullptr && &view.live->docs != &view.segment->live())
      bytes += view.live->docs.MemoryUsage() / view.live.use_count();
  }
  return bytes;
}

}  // namespace slotmesh::node::search
