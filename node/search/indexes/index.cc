#include "node/search/indexes/index.h"

#include <algorithm>

namespace slotmesh::node::search {
namespace {

constexpr int64_t kNanosPerDocument = 500;
constexpr int64_t kNanosPerByte = 10;

}  // namespace

Index::Index(std::shared_ptr<const Definition> definition)
    : analyzer_{StopWords(definition->stop_words, CasingOf(definition->language)),
                Stemmer(definition->language), CasingOf(definition->language)} {
  AddFields(std::move(definition));
}

Index::~Index() = default;

void Index::AddFields(std::shared_ptr<const Definition> definition) {
  definition_ = std::move(definition);
  reader_ = std::make_unique<ContentReader>(*definition_);
  for (const Field& field : absl::MakeSpan(definition_->fields).subspan(vectors_.size())) {
    const bool is_vector = field.type == FieldType::kVector;
    vectors_.push_back(is_vector ? std::make_unique<VectorIndex>(field.vector) : nullptr);
  }
  for (const auto& segment : segments_) {
    if (segment != nullptr) segment->AddFields(*definition_);
  }
}

bool Index::Covers(std::string_view key) const {
  return std::ranges::any_of(definition_->prefixes,
                             [&](const std::string& prefix) { return key.starts_with(prefix); });
}

std::optional<DocId> Index::Find(const HashedName& key) const {
  return docs_by_key_[TableOf(key)].Find(key, [this](DocId doc) { return KeyOf(doc); });
}

bool Index::ReadContent(std::string_view key, const Entry* entry, UnixMillis now) {
  constexpr size_t kShownKeyBytesMax = 1024;
  if (entry == nullptr || entry->IsExpired(now) || !reader_->HasRightType(*entry)) return false;
  const absl::Status status = reader_->Read(*entry, now);
  if (status.ok()) return true;
  ++failures_.failures;
  failures_.last_error = ToStd(status.message());
  failures_.last_error_key = key.substr(0, kShownKeyBytesMax);
  return false;
}

void Index::Update(std::string_view key, int slot, const Entry* entry, UnixMillis now,
                   Budget& budget) {
  const HashedName name(key);
  const std::optional<DocId> old = Find(name);
  budget.Spend(kNanosPerDocument);
  if (!ReadContent(key, entry, now)) {
    if (old.has_value()) Remove(name, *old);
    return;
  }
  const Content& content = reader_->content();
  // A write to fields outside the schema leaves the document as it is. In a sparse segment it is
  // appended all the same, which is how compaction moves it out.
  const auto is_current = [&](DocId doc) {
    const Segment& segment = *segments_[SegmentOf(doc)];
    const DocInfo& info = segment.InfoOf(LocalOf(doc));
    return info.fingerprint == content.fingerprint && segment.SlotOf(LocalOf(doc)) == slot &&
           !segment.is_sparse();
  };
  const DocId doc = old.has_value() && is_current(*old) ? *old : Append(name, slot);
  SetExpiry(doc, content.expiry);
  if (doc != old) {
    PutVectors(doc, old);
    if (old.has_value()) Remove(name, *old);
  }
  budget.Spend(kNanosPerByte * content.bytes);
}

// Unchanged vectors pass from the previous id to the new one, which saves linking them again.
void Index::PutVectors(DocId doc, std::optional<DocId> previous) {
  for (size_t i = 0; i < vectors_.size(); ++i) {
    if (vectors_[i] == nullptr) continue;
    const std::vector<float>& numbers = reader_->content().fields[i].vectors;
    if (previous && !vector_readers_.empty()) {
      vectors_[i]->PutBeside(doc, numbers, *previous);
    } else {
      vectors_[i]->Put(doc, numbers, previous);
    }
  }
}

bool Index::HasContentOf(DocId doc, const Entry& entry, UnixMillis now) const {
  return reader_->HasRightType(entry) && reader_->Read(entry, now).ok() &&
         segments_[SegmentOf(doc)]->InfoOf(LocalOf(doc)).fingerprint ==
             reader_->content().fingerprint;
}

size_t Index::OpenSegment() {
  if (!segments_.empty() && segments_[newest_] != nullptr && segments_[newest_]->is_open())
    return newest_;
  // The number of a retired segment is reused, so that ids stay dense.
  newest_ = std::find(segments_.begin(), segments_.end(), nullptr) - segments_.begin();
  segments_.resize(std::max(segments_.size(), newest_ + 1));
  segments_[newest_] = std::make_shared<Segment>(*definition_);
  return newest_;
}

DocId Index::Append(const HashedName& key, int slot) {
  const size_t number = OpenSegment();
  const DocId doc = MakeDocId(
      number, segments_[number]->Add(key.text, slot, *definition_, reader_->content(), analyzer_));
  docs_by_key_[TableOf(key)].Insert(key, doc);
  if (docs_per_slot_[slot]++ == 0) used_slots_.Add(slot);
  ++size_;
  ++version_;
  return doc;
}

void Index::Remove(const HashedName& key, DocId doc) {
  Segment& segment = *segments_[SegmentOf(doc)];
  const slots::Slot slot = segment.SlotOf(LocalOf(doc));
  SetExpiry(doc, kNoExpiry);
  docs_by_key_[TableOf(key)].Erase(key, doc);
  if (--docs_per_slot_[slot] == 0) used_slots_.Remove(slot);
  --size_;
  ++version_;
  segment.Remove(LocalOf(doc));
  for (Snapshot* snapshot : key_readers_) {
    if (snapshot->Contains(doc)) snapshot->removed_.Insert(key, doc);
  }
  if (vector_readers_.empty()) {
    RemoveVectors(doc);
  } else {
    removed_vectors_.push_back({version_, doc});
  }
  if (segment.live_count() > 0 || segment.is_open()) return;
  emptied_.push_back({version_, static_cast<uint32_t>(SegmentOf(doc))});
  RetireUnpinnedSegments();
}

void Index::RemoveVectors(DocId doc) {
  for (const auto& vectors : vectors_) {
    if (vectors != nullptr) vectors->Remove(doc);
  }
}

size_t Index::CountUnpinnedVectors() const {
  const uint64_t oldest = vector_readers_.empty() ? version_ : vector_readers_.front()->version_;
  return std::ranges::upper_bound(removed_vectors_, oldest, {}, &Garbage::version) -
         removed_vectors_.begin();
}

void Index::RetireUnpinnedSegments() {
  std::erase_if(emptied_, [this](const Garbage& emptied) {
    // A new segment would reuse the ids, so the vector indexes must have lost them first.
    const bool has_vectors =
        !removed_vectors_.empty() && removed_vectors_.front().version <= emptied.version;
    if (has_vectors || segments_[emptied.id].use_count() > 1) return false;
    retired_.push_back(std::move(segments_[emptied.id]));
    return true;
  });
}

void Index::SetExpiry(DocId doc, UnixMillis expiry) {
  Segment& segment = *segments_[SegmentOf(doc)];
  const UnixMillis old = segment.InfoOf(LocalOf(doc)).expiry;
  if (old == expiry) return;
  if (old != kNoExpiry) expiries_.erase({old, doc});
  if (expiry != kNoExpiry) expiries_.insert({expiry, doc});
  segment.SetExpiry(LocalOf(doc), expiry);
}

std::optional<std::string> Index::NextExpired(UnixMillis now) const {
  if (expiries_.empty() || expiries_.begin()->first >= now) return std::nullopt;
  return std::string(KeyOf(expiries_.begin()->second));
}

// The sparsest segment returns its memory for the least work.
std::optional<std::string> Index::NextToCompact() const {
  const Segment* best = nullptr;
  for (const auto& segment : segments_) {
    if (segment == nullptr || !segment->is_sparse() || segment->live_count() == 0) continue;
    if (best == nullptr || segment->live_count() < best->live_count()) best = segment.get();
  }
  if (best == nullptr) return std::nullopt;
  return std::string(best->KeyOf(best->live().Next(0)));
}

std::optional<DocId> Index::NextDocument(DocId from) const {
  size_t first = LocalOf(from);
  for (size_t number = SegmentOf(from); number < segments_.size(); ++number, first = 0) {
    if (segments_[number] == nullptr) continue;
    const size_t local = segments_[number]->live().Next(first);
    if (local < kSegmentDocsMax) return MakeDocId(number, local);
  }
  return std::nullopt;
}

bool Index::RemoveSlots(const slots::SlotSet& slots, DocId* cursor, Budget& budget) {
  if (!used_slots_.Intersects(slots)) return true;
  while (const std::optional<DocId> doc = NextDocument(*cursor)) {
    const bool leaves = slots.Contains(segments_[SegmentOf(*doc)]->SlotOf(LocalOf(*doc)));
    if (leaves) Remove(HashedName(KeyOf(*doc)), *doc);
    *cursor = *doc + 1;
    if (!budget.Spend(leaves ? kNanosPerDocument : 5)) return false;
  }
  return true;
}

bool Index::FreeEmptySegments(Budget& budget) {
  RetireUnpinnedSegments();
  while (!retired_.empty() && retired_.back()->FreeInSlices(budget)) retired_.pop_back();
  return retired_.empty();
}

bool Index::Maintain(Budget& budget) {
  for (size_t left = CountUnpinnedVectors(); left > 0; --left) {
    RemoveVectors(removed_vectors_.front().id);
    removed_vectors_.pop_front();
    if (!budget.Spend(kNanosPerDocument)) return false;
  }
  return FreeEmptySegments(budget) && std::ranges::all_of(vectors_, [&](const auto& vectors) {
           return vectors == nullptr || vectors->Maintain(budget);
         });
}

bool Index::is_walked() const {
  return !vector_readers_.empty() && std::ranges::any_of(vectors_, [](const auto& vectors) {
    return vectors != nullptr && vectors->is_walked();
  });
}

bool Index::FreeInSlices(Budget& budget) {
  emptied_.clear();
  for (auto& segment : std::exchange(segments_, {})) {
    if (segment != nullptr) retired_.push_back(std::move(segment));
  }
  while (!expiries_.empty()) {
    expiries_.erase(std::prev(expiries_.end()));
    if (!budget.Spend(20)) return false;
  }
  return FreeEmptySegments(budget) && std::ranges::all_of(vectors_, [&](const auto& vectors) {
           return vectors == nullptr || vectors->FreeInSlices(budget);
         });
}

IndexStats Index::Stats() const {
  IndexStats stats = failures_;
  stats.documents = size_;
  for (FieldId id = 0; id < vectors_.size(); ++id) {
    if (vectors_[id] != nullptr) stats.unlinked_vectors += vectors_[id]->link_backlog();
    for (const auto& segment : segments_) {
      if (segment == nullptr) continue;
      const FieldIndex& field = segment->field(id);
      stats.records += field.terms ? field.terms->occurrences() : field.numbers.ascending().size();
      if (definition_->fields[id].type == FieldType::kText)
        stats.terms += field.terms->terms().names().size();
    }
  }
  return stats;
}

size_t Index::MemoryUsage() const {
  constexpr size_t kBytesPerKey = 14;  // The mean of a NameTable, which is 44% to 88% full.
  constexpr size_t kBytesPerExpiry = 20;
  constexpr size_t kBytesPerSlot = 9;
  size_t bytes = sizeof(*this) + size_ * kBytesPerKey + expiries_.size() * kBytesPerExpiry +
                 docs_per_slot_.capacity() * kBytesPerSlot +
                 removed_vectors_.size() * sizeof(Garbage);
  const auto add = [&bytes](const auto& parts) {
    for (const auto& part : parts) bytes += part == nullptr ? 0 : part->MemoryUsage();
  };
  add(segments_);
  add(retired_);
  add(vectors_);
  return bytes;
}

size_t Index::VectorBytesPerDocument() const {
  size_t bytes = 0;
  for (const auto& vectors : vectors_) bytes += vectors == nullptr ? 0 : vectors->MemoryUsage();
  return sizeof(Garbage) + bytes / std::max<size_t>(1, size_ + removed_vectors_.size());
}

size_t Index::PinnedBytes() const {
  size_t bytes = (removed_vectors_.size() - CountUnpinnedVectors()) * VectorBytesPerDocument();
  for (const Garbage& emptied : emptied_) {
    if (segments_[emptied.id].use_count() > 1) bytes += segments_[emptied.id]->MemoryUsage();
  }
  return bytes;
}

size_t Index::GarbageBytes() const {
  size_t bytes = removed_vectors_.size() * VectorBytesPerDocument();
  for (const auto& vectors : vectors_) bytes += vectors == nullptr ? 0 : vectors->GarbageBytes();
  for (const auto& segment : retired_) bytes += segment->MemoryUsage();
  for (const auto& segment : segments_) {
    if (segment == nullptr || segment->live_count() == segment->size()) continue;
    // This assumes that removed documents have the mean size of their segment.
    bytes += segment->MemoryUsage() * (segment->size() - segment->live_count()) / segment->size();
  }
  return bytes;
}

}  // namespace slotmesh::node::search
