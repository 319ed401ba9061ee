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

bool IsTfIdf(Scorer scorer) { return scorer == Scorer::kTfIdf || scorer == Scorer::kTfIdfDocNorm; }

// The factor by which a term's frequency counts. It falls with the frequency in both kinds of BM25.
// BM25STD discounts long documents. The older BM25 has the mean length in that place.
double Saturation(Scorer scorer, double frequency, double length, double mean_length) {
  constexpr double kK1 = 1.2;
  constexpr double kB = 0.75;
  constexpr double kOldK1 = 1.2F;  // With a float's rounding, the scores equal RediSearch's.
  constexpr double kOldB = 0.5;
  if (scorer == Scorer::kBm25Std)
    return (kK1 + 1) / (frequency + kK1 * (1 - kB + kB * length / mean_length));
  return scorer == Scorer::kBm25 ? 1 / (frequency + kOldK1 * (1 - kOldB + kOldB * mean_length)) : 1;
}

}  // namespace

bool ScoresWords(const Query& query) {
  // As in RediSearch, both kinds of TFIDF score * like a word that each document has once.
  if (query.filter.type == Clause::Type::kAll) return IsTfIdf(query.scorer);
  return query.scorer != Scorer::kDocScore && HasScoredWord(query.filter);
}

SegmentScorer::SegmentScorer(SliceRunner& runner, const Definition& definition, const Query& query,
                             const Plan& plan, const TextStatistics* statistics)
    : runner_(runner),
      definition_(definition),
      scorer_(query.scorer),
      plan_(plan),
      statistics_(ScoresWords(query) ? statistics : nullptr) {
  if (statistics_ != nullptr) ranks_ = std::make_unique_for_overwrite<uint16_t[]>(kSegmentDocsMax);
}

size_t SegmentScorer::MemoryUsage() const {
  size_t bytes = MemoryOf(scored_) + MemoryOf(frequencies_) +
                 (ranks_ == nullptr ? 0 : kSegmentDocsMax * sizeof(uint16_t));
  for (const std::vector<double>& scores : partial_scores_) bytes += MemoryOf(scores);
  return bytes;
}

void SegmentScorer::Count(const Bitmap& matches, FieldId field,
                          absl::Span<const LocalId> postings) {
  const double weight = definition_.fields[field].weight;
  frequencies_.resize(scored_.size());
  // The postings have a document once for each occurrence of the term.
  constexpr size_t kPostingsPerSearch = 64;  // A binary search costs as much as testing so many.
  if (scored_.size() * kPostingsPerSearch < postings.size()) {
    for (size_t rank = 0; rank < scored_.size(); ++rank) {
      const auto [first, end] =
          std::equal_range(postings.begin(), postings.end(), scored_[rank].doc);
      for (auto at = first; at != end; ++at) frequencies_[rank] += weight;
    }
    return;
  }
  for (const LocalId doc : postings) {
    if (matches.Contains(doc)) frequencies_[ranks_[doc]] += weight;
  }
}

// The statistics come from other nodes and an earlier moment, so any numbers must be safe.
void SegmentScorer::AddCounted(const Segment& segment, size_t group) {
  const std::vector<uint64_t>& known = statistics_->frequencies;
  const double with_term = std::max<uint64_t>(1, group < known.size() ? known[group] : 0);
  const double all = std::max<double>(with_term, statistics_->documents);
  const double mean_length = std::max<uint64_t>(1, statistics_->words) / all;
  // The other scorers take only the whole part of the binary logarithm, as RediSearch does.
  const double idf = scorer_ == Scorer::kBm25Std
                         ? std::log(1 + (all - with_term + 0.5) / (with_term + 0.5))
                         : std::logb(1 + all / with_term);
  const double factor = plan_.groups[group].weight * idf;
  for (size_t rank = 0; rank < frequencies_.size(); ++rank) {
    const double frequency = frequencies_[rank];
    if (frequency == 0) continue;
    const double length = segment.InfoOf(scored_[rank].doc).length;
    scored_[rank].score += factor * frequency * Saturation(scorer_, frequency, length, mean_length);
  }
  frequencies_.clear();
}

// TFIDF divides by the frequency of the document's commonest term. The index does not store that,
// so it is counted from the document's text.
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
      // Each field numbers its terms by itself, so they are compared as texts.
      double& frequency = frequencies[ToAbsl(index.terms().names()[term])];
      frequency += field.weight;
      highest = std::max(highest, frequency);
    }
  }
  return highest;
}

Task SegmentScorer::CountGroup(const Segment& segment, const Bitmap& matches,
                               const TermGroup& group) {
  return VisitPostings(runner_, segment, group, [this, &matches](FieldId field, auto postings) {
    Count(matches, field, postings);
  });
}

Task SegmentScorer::SumGroups(const Segment& segment, const Bitmap& matches) {
  for (size_t group = 0; group < plan_.groups.size(); ++group) {
    if (plan_.groups[group].weight == 0) continue;
    co_await CountGroup(segment, matches, plan_.groups[group]);
    co_await runner_.Spend(5 * frequencies_.size());
    if (!frequencies_.empty()) AddCounted(segment, group);
  }
  for (size_t rank = 0; IsTfIdf(scorer_) && rank < scored_.size(); ++rank) {
    const LocalId doc = scored_[rank].doc;
    const bool by_length = scorer_ == Scorer::kTfIdfDocNorm;
    scored_[rank].score /= by_length ? std::max<uint32_t>(1, segment.InfoOf(doc).length)
                                     : HighestFrequency(segment, doc);
    co_await runner_.Spend(by_length ? 10 : 5000);
  }
}

Task SegmentScorer::PushDisMax(const Segment& segment, const Bitmap& matches,
                               const PlanNode& node) {
  const size_t own = partial_scores_.size();
  partial_scores_.emplace_back(scored_.size());
  // The forms of a word are alternatives, like the children of a union.
  const bool takes_best = node.children.empty() || node.clause->type == Clause::Type::kOr;
  const auto combine = [&](const std::vector<double>& part, double weight) {
    for (size_t rank = 0; rank < part.size(); ++rank) {
      double& score = partial_scores_[own][rank];
      score = takes_best ? std::max(score, weight * part[rank]) : score + weight * part[rank];
    }
  };
  if (node.clause->type == Clause::Type::kWord) {
    for (const TermGroup& group : plan_.GroupsOf(node)) {
      co_await CountGroup(segment, matches, group);
      combine(frequencies_, group.weight);
      frequencies_.clear();
    }
  }
  for (const PlanNode& child : node.children) {
    co_await PushDisMax(segment, matches, child);
    combine(partial_scores_.back(), 1);
    partial_scores_.pop_back();
    co_await runner_.Spend(3 * scored_.size());
  }
}

Task SegmentScorer::Score(const Segment& segment, const Bitmap& matches) {
  const bool counts_words = statistics_ != nullptr && !plan_.groups.empty();
  scored_.resize(matches.Count());
  // Words add to 0. Without them a score starts at 1, and becomes the document's own at the end.
  matches.ForEach([next = scored_.data(), score = counts_words ? 0.0 : 1.0](LocalId doc) mutable {
    *next++ = {doc, score};
  });
  if (statistics_ != nullptr) {
    for (size_t rank = 0; rank < scored_.size(); ++rank) ranks_[scored_[rank].doc] = rank;
  }
  if (counts_words && scorer_ == Scorer::kDisMax && plan_.root) {
    co_await PushDisMax(segment, matches, *plan_.root);
    for (size_t rank = 0; rank < scored_.size(); ++rank)
      scored_[rank].score = partial_scores_[0][rank];
    partial_scores_.clear();
    co_return;
  }
  if (statistics_ != nullptr) co_await SumGroups(segment, matches);
  // Every document's own score is then 1, so it need not be read.
  if (definition_.score_field.empty() && definition_.default_score == 1) co_return;
  for (ScoredDoc& match : scored_) match.score *= segment.InfoOf(match.doc).score;
}

}  // namespace slotmesh::node::search
