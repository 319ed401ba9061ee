#include "node/search/matching/matcher.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "node/data/prefetch.h"
#include "node/search/matching/segment_filter.h"
#include "node/search/matching/terms.h"

namespace slotmesh::node::search {
namespace {

// The estimated time of one operation on a hash table, a tree or a heap.
constexpr int64_t kContainerNanos = 100;
constexpr size_t kPrefetchedKeysMax = 32;

}  // namespace

Matcher::Matcher(const Snapshot& snapshot, const Query& query, const Scope& scope)
    : snapshot_(snapshot),
      index_(snapshot.index()),
      query_(query),
      scope_(scope),
      plan_(index_.definition(), index_.stop_words(), query),
      vector_matches_(query.vectors.size()) {
  PrefetchTerms(snapshot, plan_);
}

Matcher::~Matcher() = default;

bool Matcher::CollectStatistics(TextStatistics* statistics, Budget& budget) {
  return runner_.Run(budget, [&] { return SumStatistics(statistics); });
}

bool Matcher::Match(Budget& budget) {
  return runner_.Run(budget, [&] { return FindMatches(); });
}

bool Matcher::Visit(const TextStatistics* statistics, Budget& budget,
                    absl::FunctionRef<void(const Hit&)> visit) {
  // A paused coroutine outlives the caller's function, so each slice supplies it again.
  visit_ = &visit;
  return runner_.Run(budget, [&] { return VisitMatches(statistics); });
}

bool Matcher::VisitTags(FieldId field, Budget& budget,
                        absl::FunctionRef<void(std::string_view)> visit) {
  visit_tag_ = &visit;
  return runner_.Run(budget, [&] { return VisitTerms(field); });
}

size_t Matcher::MemoryUsage() const {
  // A node of the tree is at least half full.
  constexpr size_t kBytesPerDistance = 2 * sizeof(std::pair<DocId, float>);
  size_t bytes = matches_.MemoryUsage();
  for (const VectorMatches& matches : vector_matches_)
    bytes += matches.docs.MemoryUsage() + matches.distances.size() * kBytesPerDistance;
  if (in_scope_) bytes += in_scope_->MemoryUsage();
  if (all_documents_) bytes += all_documents_->MemoryUsage();
  if (search_) bytes += search_->MemoryUsage();
  if (scorer_) bytes += scorer_->MemoryUsage();
  return bytes;
}

Task Matcher::ApplyScope() {
  const bool has_all_slots =
      scope_.slots == nullptr || scope_.slots->ContainsAll(snapshot_.used_slots());
  if (in_scope_.has_value()) co_return;  // CollectStatistics() has applied it.
  // Except around a move, the scope has all documents, and the segments' own bitmaps serve.
  if (has_all_slots && scope_.excluded_keys.empty()) co_return;
  DocSet& docs = in_scope_.emplace();
  for (size_t number = 0; number < snapshot_.segments().size(); ++number) {
    const Segment* const segment = snapshot_.segments()[number].segment.get();
    if (segment == nullptr) continue;
    const LiveDocs& live = *snapshot_.segments()[number].live;
    Bitmap& own = docs.segment(number);
    live.docs.ForEach([&](LocalId doc) {
      if (has_all_slots || scope_.slots->Contains(segment->SlotOf(doc))) own.Add(doc);
    });
    co_await runner_.Spend(4 * live.count);
  }
  for (const std::string& key : scope_.excluded_keys) {
    if (const auto doc = snapshot_.Find(HashedName(key)))
      docs.segment(SegmentOf(*doc)).Remove(LocalOf(*doc));
    co_await runner_.Spend(kContainerNanos);
  }
}

const Bitmap& Matcher::InScope(size_t segment) {
  return in_scope_.has_value() ? in_scope_->segment(segment)
                               : snapshot_.segments()[segment].live->docs;
}

Task Matcher::SumStatistics(TextStatistics* statistics) {
  co_await ApplyScope();
  statistics->frequencies.resize(plan_.groups.size());
  for (size_t number = 0; number < snapshot_.segments().size(); ++number) {
    const Segment* const segment = snapshot_.segments()[number].segment.get();
    if (segment == nullptr) continue;
    const LiveDocs& live = *snapshot_.segments()[number].live;
    const Bitmap& docs = InScope(number);
    // A segment's totals would include documents that another shard counts.
    if (in_scope_.has_value()) {
      statistics->documents += docs.Count();
      docs.ForEach([&](LocalId doc) { statistics->words += segment->InfoOf(doc).length; });
      co_await runner_.Spend(2 * live.count);
    } else {
      statistics->documents += live.count;
      statistics->words += live.length;
    }
    for (size_t group = 0; group < plan_.groups.size(); ++group) {
      if (plan_.groups[group].weight == 0) continue;  // It adds nothing to a score.
      Bitmap with_term;
      co_await AddDocuments(runner_, *segment, plan_.groups[group], &with_term);
      with_term.Intersect(docs);
      statistics->frequencies[group] += with_term.Count();
    }
  }
}

Task Matcher::FindMatches() {
  co_await ApplyScope();
  // A VECTOR_RANGE is a clause of the filter, but a vector index spans all segments. The ranges are
  // therefore searched first.
  const size_t ranges = query_.range_count();
  for (size_t i = 0; i < ranges; ++i) co_await SearchVectors(i, in_scope_ ? &*in_scope_ : nullptr);
  if (!query_.has_knn()) {
    co_await ApplyFilter();
    co_return;
  }

  // KNN chooses among the filter's matches. If those are all documents, it gets no set to test.
  const DocSet* allowed = nullptr;
  const bool is_unfiltered =
      query_.filter.type == Clause::Type::kAll && !in_scope_ && !query_.only_keys;
  if (!is_unfiltered) {
    co_await ApplyFilter();
    if (count_ != snapshot_.size()) allowed = &matches_;
  }
  co_await SearchVectors(ranges, allowed);
  matches_ = std::move(vector_matches_.back().docs);
  count_ = vector_matches_.back().distances.size();
}

Task Matcher::ApplyFilter() {
  DocSet listed;  // The documents of INKEYS.
  if (query_.only_keys.has_value()) {
    for (const std::string& key : *query_.only_keys) {
      if (const auto doc = snapshot_.Find(HashedName(key))) listed.Add(*doc);
      co_await runner_.Spend(kContainerNanos);
    }
  }
  if (!plan_.root.has_value()) co_return;  // A query of only stop words matches nothing.
  // Starting at the last segment lets each DocSet grow to its size at once.
  for (size_t number = snapshot_.segments().size(); number-- > 0;) {
    const Snapshot::SegmentView& view = snapshot_.segments()[number];
    if (view.segment == nullptr) continue;
    std::vector<const Bitmap*> in_range;
    in_range.reserve(query_.range_count());
    for (size_t i = 0; i < query_.range_count(); ++i)
      in_range.push_back(&vector_matches_[i].docs.segment(number));
    SegmentFilter filter(runner_, plan_, view, std::move(in_range));
    Bitmap& matches = matches_.segment(number);
    co_await filter.Evaluate(*plan_.root, InScope(number), &matches);
    if (query_.only_keys.has_value()) matches.Intersect(listed.segment(number));
    count_ += matches.Count();
  }
}

Task Matcher::SearchVectors(size_t query, const DocSet* allowed) {
  const VectorQuery& wanted = query_.vectors[query];
  // A search without a set would also find documents from outside the snapshot. Most end before the
  // index can change, so the set is made only when it is needed.
  const auto all_documents = [this] { return &all_documents_.emplace(snapshot_.AllDocuments()); };
  if (allowed == nullptr && !snapshot_.has_all_vectors()) allowed = all_documents();
  VectorSearch& search = search_.emplace(index_.vectors(wanted.field), wanted, allowed);
  while (!search.Run(runner_.budget())) {
    if (allowed == nullptr) {
      allowed = all_documents();
      search.set_allowed(allowed);
    }
    co_await runner_.Spend(0);  // The search has spent the budget itself.
  }
  // The search also returns all hits that tie with the farthest. Keys choose among those, so that
  // the result does not depend on the shards.
  const auto is_nearer = [this](const VectorHit& a, const VectorHit& b) {
    return a.distance != b.distance ? a.distance < b.distance
                                    : query_.KeyPrecedes(index_.KeyOf(a.doc), index_.KeyOf(b.doc));
  };
  const size_t count = wanted.count.value_or(SIZE_MAX);
  const bool has_surplus = search.hits().size() > count;
  std::vector<VectorHit> nearest;
  for (size_t i = 0; has_surplus && i < search.hits().size(); ++i) {
    nearest.push_back(search.hits()[i]);
    std::push_heap(nearest.begin(), nearest.end(), is_nearer);
    if (nearest.size() > count) {
      std::pop_heap(nearest.begin(), nearest.end(), is_nearer);
      nearest.pop_back();
    }
    co_await runner_.Spend(kContainerNanos);
  }
  for (const VectorHit& hit : has_surplus ? nearest : search.hits()) {
    vector_matches_[query].docs.Add(hit.doc);
    vector_matches_[query].distances.emplace(hit.doc, hit.distance);
    co_await runner_.Spend(kContainerNanos);
  }
  search_.reset();
}

Task Matcher::VisitMatches(const TextStatistics* statistics) {
  SegmentScorer& scorer = scorer_.emplace(runner_, index_.definition(), query_, plan_, statistics);
  for (size_t number = 0; number < snapshot_.segments().size(); ++number) {
    if (matches_.segment(number).empty()) continue;
    const Segment& segment = *snapshot_.segments()[number].segment;
    co_await scorer.Score(segment, matches_.segment(number));
    // Keys break ties. Those of a few matches lie far apart, so their cache misses should overlap.
    for (const ScoredDoc& match : absl::MakeSpan(scorer.scored()).subspan(0, kPrefetchedKeysMax))
      Prefetch(segment.KeyOf(match.doc).data());
    for (absl::Span<const ScoredDoc> left = scorer.scored(); !left.empty();) {
      left = VisitSome(number, left);
      co_await runner_.Spend(0);
    }
  }
  scorer_.reset();
}

Task Matcher::VisitTerms(FieldId field) {
  for (size_t number = 0; number < snapshot_.segments().size(); ++number) {
    if (matches_.segment(number).empty()) continue;
    const TermIndex& index = *snapshot_.segments()[number].segment->field(field).terms;
    const auto is_match = [&](LocalId doc) { return matches_.segment(number).Contains(doc); };
    for (TermId term = 0; term < index.terms().names().size(); ++term) {
      const absl::Span<const LocalId> postings = index.PostingsOf(term);
      const auto first = std::ranges::find_if(postings, is_match);
      if (first != postings.end()) (*visit_tag_)(index.terms().names()[term]);
      co_await runner_.Spend(20 + 2 * (first - postings.begin()));
    }
  }
}

// This loop runs for each match. Outside a coroutine, its variables can stay in registers.
absl::Span<const ScoredDoc> Matcher::VisitSome(size_t segment,
                                               absl::Span<const ScoredDoc> matches) {
  const Segment& owner = *snapshot_.segments()[segment].segment;
  absl::InlinedVector<float, 4> distances(vector_matches_.size());
  do {
    const ScoredDoc& match = matches.front();
    const DocId doc = MakeDocId(segment, match.doc);
    for (size_t i = 0; i < distances.size(); ++i) {
      const auto found = vector_matches_[i].distances.find(doc);
      distances[i] = found == vector_matches_[i].distances.end() ? NAN : found->second;
    }
    (*visit_)({doc, owner.KeyOf(match.doc), match.score, distances});
    matches.remove_prefix(1);
  } while (runner_.budget().Spend(10) && !matches.empty());
  return matches;
}

}  // namespace slotmesh::node::search
