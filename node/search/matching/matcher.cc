#include "node/search/matching/matcher.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "node/search/matching/segment_filter.h"
#include "node/search/matching/terms.h"

namespace slotmesh::node::search {

Matcher::Matcher(const Index& index, const Query& query, const Scope& scope)
    : index_(index),
      query_(query),
      scope_(scope),
      plan_(index, query),
      vector_matches_(query.vectors.size()) {}

Matcher::~Matcher() = default;

bool Matcher::CollectStatistics(TextStatistics* statistics, Budget& budget) {
  return slices_.Run(budget, [&] { return SumStatistics(statistics); });
}

bool Matcher::Match(Budget& budget) {
  return slices_.Run(budget, [&] { return FindMatches(); });
}

bool Matcher::Visit(const TextStatistics* statistics, Budget& budget,
                    absl::FunctionRef<void(const Hit&)> visit) {
  visit_ = &visit;
  return slices_.Run(budget, [&] { return VisitMatches(statistics); });
}

Task Matcher::ApplyScope() {
  const bool has_all_slots =
      scope_.slots == nullptr || scope_.slots->ContainsAll(index_.used_slots());
  if (in_scope_.has_value() || (has_all_slots && scope_.excluded_keys.empty())) co_return;
  DocSet& docs = in_scope_.emplace();
  for (size_t number = 0; number < index_.segments().size(); ++number) {
    const Segment* const segment = index_.segments()[number].get();
    if (segment == nullptr) continue;
    Bitmap& own = docs.segment(number);
    segment->live().ForEach([&](LocalId doc) {
      if (has_all_slots || scope_.slots->Contains(segment->SlotOf(doc))) own.Add(doc);
    });
    co_await slices_.Spend(4 * segment->live_count());
  }
  for (const std::string& key : scope_.excluded_keys) {
    if (const auto doc = index_.Find(HashedName(key)))
      docs.segment(SegmentOf(*doc)).Remove(LocalOf(*doc));
    co_await slices_.Spend(100);
  }
}

const Bitmap& Matcher::InScope(size_t segment) {
  return in_scope_.has_value() ? in_scope_->segment(segment) : index_.segments()[segment]->live();
}

Task Matcher::SumStatistics(TextStatistics* statistics) {
  co_await ApplyScope();
  statistics->frequencies.resize(plan_.groups.size());
  for (size_t number = 0; number < index_.segments().size(); ++number) {
    const Segment* const segment = index_.segments()[number].get();
    if (segment == nullptr) continue;
    const Bitmap& docs = InScope(number);
    if (in_scope_.has_value()) {
      statistics->documents += docs.Count();
      docs.ForEach([&](LocalId doc) { statistics->words += segment->InfoOf(doc).length; });
      co_await slices_.Spend(2 * segment->live_count());
    } else {
      statistics->documents += segment->live_count();
      statistics->words += segment->live_length();
    }
    for (size_t group = 0; group < plan_.groups.size(); ++group) {
      if (plan_.groups[group].weight == 0) continue;
      Bitmap having;
      co_await AddDocuments(slices_, *segment, plan_.groups[group], &having);
      having.Intersect(docs);
      statistics->frequencies[group] += having.Count();
    }
  }
}

Task Matcher::FindMatches() {
  co_await ApplyScope();
  const size_t ranges = query_.vectors.size() - query_.has_knn();
  for (size_t i = 0; i < ranges; ++i) co_await SearchVectors(i, in_scope_ ? &*in_scope_ : nullptr);
  const bool takes_all =
      query_.filter.type == Clause::Type::kAll && !in_scope_ && !query_.only_keys;
  if (!takes_all || !query_.has_knn()) co_await ApplyFilter();
  if (!query_.has_knn()) co_return;
  co_await SearchVectors(ranges, takes_all || count_ == index_.size() ? nullptr : &matches_);
  matches_ = std::move(vector_matches_.back().docs);
  count_ = vector_matches_.back().distances.size();
}

Task Matcher::ApplyFilter() {
  DocSet listed;
  for (size_t i = 0; query_.only_keys.has_value() && i < query_.only_keys->size(); ++i) {
    if (const auto doc = index_.Find(HashedName((*query_.only_keys)[i]))) listed.Add(*doc);
    co_await slices_.Spend(100);
  }
  for (size_t number = index_.segments().size(); plan_.root.has_value() && number-- > 0;) {
    const Segment* const segment = index_.segments()[number].get();
    if (segment == nullptr) continue;
    std::vector<const Bitmap*> in_range;
    for (size_t i = 0; i < vector_matches_.size() - query_.has_knn(); ++i)
      in_range.push_back(&vector_matches_[i].docs.segment(number));
    SegmentFilter filter(slices_, plan_, *segment, std::move(in_range));
    Bitmap& matches = matches_.segment(number);
    co_await filter.Evaluate(*plan_.root, InScope(number), &matches);
    if (query_.only_keys.has_value()) matches.Intersect(listed.segment(number));
    count_ += matches.Count();
  }
}

// Keys decide between equal distances, so the result does not depend on the shards.
Task Matcher::SearchVectors(size_t query, const DocSet* allowed) {
  const VectorQuery& wanted = query_.vectors[query];
  VectorSearch search(index_.vectors(wanted.field), wanted, allowed);
  while (!search.Run(slices_.budget())) co_await slices_.Spend(0);
  const auto is_nearer = [this](const VectorHit& a, const VectorHit& b) {
    return a.distance != b.distance ? a.distance < b.distance
                                    : index_.KeyOf(a.doc) < index_.KeyOf(b.doc);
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
    co_await slices_.Spend(100);
  }
  for (const VectorHit& hit : has_surplus ? nearest : search.hits()) {
    vector_matches_[query].docs.Add(hit.doc);
    vector_matches_[query].distances.emplace(hit.doc, hit.distance);
    co_await slices_.Spend(100);
  }
}

Task Matcher::VisitMatches(const TextStatistics* statistics) {
  SegmentScorer scorer(slices_, index_.definition(), query_, plan_, statistics);
  for (size_t number = 0; number < index_.segments().size(); ++number) {
    if (matches_.segment(number).empty()) continue;
    co_await scorer.Score(*index_.segments()[number], matches_.segment(number));
    for (absl::Span<const ScoredDoc> left = scorer.scored(); !left.empty();) {
      left = VisitSome(number, left);
      co_await slices_.Spend(0);
    }
  }
}

absl::Span<const ScoredDoc> Matcher::VisitSome(size_t segment,
                                               absl::Span<const ScoredDoc> matches) {
  const Segment& owner = *index_.segments()[segment];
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
  } while (slices_.budget().Spend(10) && !matches.empty());
  return matches;
}

}  // namespace slotmesh::node::search
