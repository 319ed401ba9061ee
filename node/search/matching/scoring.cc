#include "node/search/matching/scoring.h"

#include <algorithm>
#include <cmath>

#include "absl/container/flat_hash_map.h"
#include "node/search/matching/terms.h"

namespace slotmesh::node::search {
namespace {

bool HasScoredWord(const Clause& clause) {
  return clause.type == Clause::Type::kWord ||
         (clause.type != Clause::Type::kNot && std::ranges::any_of(clause.children, HasScoredWord));
}

}  // namespace

bool NeedsStatistics(const Query& query) {
  // As in RediSearch, TFIDF scores * like a word that each document has once.
  if (query.filter.type == Clause::Type::kAll) return query.scorer == Scorer::kTfIdf;
  return query.scorer != Scorer::kDocScore && HasScoredWord(query.filter);
}

SegmentScorer::SegmentScorer(Slices& slices, const Definition& definition, const Query& query,
                             const Plan& plan, const TextStatistics* statistics)
    : slices_(slices),
      definition_(definition),
      scorer_(query.scorer),
      plan_(plan),
      statistics_(NeedsStatistics(query) ? statistics : nullptr) {
  if (statistics_ != nullptr) ranks_ = std::make_unique_for_overwrite<uint16_t[]>(kSegmentDocsMax);
}

void SegmentScorer::Count(const Bitmap& matches, FieldId field,
                          absl::Span<const LocalId> postings) {
  const double weight = definition_.fields[field].weight;
  frequencies_.resize(scored_.size());
  for (const LocalId doc : postings) {
    if (matches.Contains(doc)) frequencies_[ranks_[doc]] += weight;
  }
}

// The statistics come from other nodes and an earlier moment, so any numbers must be safe.
void SegmentScorer::AddCounted(const Segment& segment, size_t group) {
  constexpr double kK1 = 1.2;
  constexpr double kB = 0.75;
  const std::vector<uint64_t>& known = statistics_->frequencies;
  const double having = std::max<uint64_t>(1, group < known.size() ? known[group] : 0);
  const double all = std::max<double>(having, statistics_->documents);
  const double mean_length = std::max<uint64_t>(1, statistics_->words) / all;
  const bool is_bm25 = scorer_ == Scorer::kBm25Std;
  const double rarity =
      is_bm25 ? std::log(1 + (all - having + 0.5) / (having + 0.5)) : std::logb(1 + all / having);
  const double factor = plan_.groups[group].weight * rarity;
  for (size_t rank = 0; rank < frequencies_.size(); ++rank) {
    const double frequency = frequencies_[rank];
    if (frequency == 0) continue;
    const double norm = 1 - kB + kB * segment.InfoOf(scored_[rank].doc).length / mean_length;
    scored_[rank].score +=
        factor * frequency * (is_bm25 ? (kK1 + 1) / (frequency + kK1 * norm) : 1);
  }
  frequencies_.clear();
}

double SegmentScorer::HighestFrequency(const Segment& segment, LocalId doc) const {
  absl::flat_hash_map<absl::string_view, double> frequencies;
  double highest = 1;
  for (FieldId id = 0; id < definition_.fields.size(); ++id) {
    const Field& field = definition_.fields[id];
    if (field.type != FieldType::kText) continue;
    const TermIndex& index = *segment.field(id).terms;
    for (TermIndex::Text text = index.TextOf(doc); text.units > 0;) {
      const TermId term = text.Take();
      if (term == kNoTerm) continue;
      highest = std::max(highest, frequencies[ToAbsl(index.terms().names()[term])] += field.weight);
    }
  }
  return highest;
}

Task SegmentScorer::Score(const Segment& segment, const Bitmap& matches) {
  const bool counts_words = statistics_ != nullptr && !plan_.groups.empty();
  scored_.resize(matches.Count());
  matches.ForEach([next = scored_.data(), score = counts_words ? 0.0 : 1.0](LocalId doc) mutable {
    *next++ = {doc, score};
  });
  if (statistics_ != nullptr) {
    for (size_t rank = 0; rank < scored_.size(); ++rank) ranks_[scored_[rank].doc] = rank;
    const auto count = [&](FieldId field, auto postings) { Count(matches, field, postings); };
    for (size_t group = 0; group < plan_.groups.size(); ++group) {
      if (plan_.groups[group].weight == 0) continue;
      co_await VisitPostings(slices_, segment, plan_.groups[group], count);
      co_await slices_.Spend(5 * frequencies_.size());
      if (!frequencies_.empty()) AddCounted(segment, group);
    }
    for (size_t rank = 0; scorer_ == Scorer::kTfIdf && rank < scored_.size(); ++rank) {
      scored_[rank].score /= HighestFrequency(segment, scored_[rank].doc);
      co_await slices_.Spend(5000);
    }
  }
  if (definition_.score_field.empty() && definition_.default_score == 1) co_return;
  for (ScoredDoc& match : scored_) match.score *= segment.InfoOf(match.doc).score;
}

}  // namespace slotmesh::node::search
