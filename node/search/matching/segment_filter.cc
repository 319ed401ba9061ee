#include "node/search/matching/segment_filter.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "node/data/geohash.h"
#include "node/search/indexes/term_index.h"
#include "node/search/matching/terms.h"
#include "node/search/parser/definition.h"

namespace slotmesh::node::search {
namespace {

// Decides whether words stand near each other in a text, for phrases and SLOP. It reads the text
// once, and remembers only where it last saw each word.
class Proximity {
 public:
  // A term together with its field.
  using Token = uint64_t;
  using Tokens = std::vector<Token>;
  static Token TokenOf(FieldId field, TermId term) { return uint64_t{field} << 32 | term; }

  // Each of `words` lists the tokens that may stand for it. `slop` others may stand among them.
  Proximity(std::vector<Tokens> words, uint32_t slop, bool in_order);

  // Begins a text.
  void Reset();
  // Takes the text's next token. Returns true if it completes the words.
  bool Completes(Token token) {
    ++position_;
    return (filter_ & FilterBit(token)) != 0 && Advance(token);
  }

 private:
  // Farther back than any slop reaches, and yet subtracting it cannot overflow.
  static constexpr int64_t kUnseen = INT64_MIN / 2;
  static uint64_t FilterBit(Token token) { return uint64_t{1} << token % 64; }

  bool Advance(Token token);

  std::vector<Tokens> words_;
  const int64_t span_max_;
  const bool in_order_;
  // A Bloom filter of the words' tokens, which rejects most others without a search.
  uint64_t filter_ = FilterBit(kNoTerm);
  int64_t position_ = 0;
  // For each word, its latest position. With `in_order_`, it is instead the latest position at
  // which a sequence of the words up to this one began.
  std::vector<int64_t> positions_;
};

Proximity::Proximity(std::vector<Tokens> words, uint32_t slop, bool in_order)
    : words_(std::move(words)), span_max_(words_.size() - 1 + slop), in_order_(in_order) {
  for (Tokens& tokens : words_) {
    std::sort(tokens.begin(), tokens.end());
    for (const Token token : tokens) filter_ |= FilterBit(token);
  }
}

void Proximity::Reset() { positions_.assign(words_.size(), kUnseen); }

bool Proximity::Advance(Token token) {
  // A match cannot span two values of a JSON array.
  if (static_cast<TermId>(token) == kNoTerm) Reset();
  // If the query repeats a word, a token stands for only one of them. Without an order, it replaces
  // the oldest position. With one, the loop runs backwards so that it sees the earlier state.
  int64_t* oldest = nullptr;
  for (size_t i = words_.size(); i-- > 0;) {
    if (!std::binary_search(words_[i].begin(), words_[i].end(), token)) continue;
    if (in_order_) positions_[i] = i == 0 ? position_ : positions_[i - 1];
    if (oldest == nullptr || positions_[i] < *oldest) oldest = &positions_[i];
  }
  if (oldest == nullptr) return false;
  if (!in_order_) *oldest = position_;
  return position_ - std::ranges::min(positions_) <= span_max_;
}

constexpr int kItemsPerStep = 1024;

// True for a word or a union of words. Only those have positions that a slop can compare.
bool IsChoiceOfWords(const PlanNode& node) {
  if (node.clause->type != Clause::Type::kOr) return node.clause->type == Clause::Type::kWord;
  return !node.children.empty() && std::ranges::all_of(node.children, IsChoiceOfWords);
}

// The next two do one step of a loop. Outside a coroutine, their variables can stay in registers.

// Adds documents from `from` on. Returns the next posting, or nothing at the end of the range. An
// iterator would not survive new documents.
std::optional<NumberIndex::Posting> AddSome(const NumberIndex& index, NumberIndex::Posting from,
                                            double max, Bitmap* docs) {
  auto next = index.ascending().lower_bound(from);
  const auto end = index.ascending().upper_bound({max, kSegmentDocsMax - 1});
  for (int i = 0; i < kItemsPerStep && next != end; ++i, ++next) docs->Add(next->second);
  return next == end ? std::nullopt : std::optional(*next);
}

// Returns true once the text has the words near each other.
bool FeedSome(FieldId field, TermIndex::Text* text, Proximity& proximity) {
  TermIndex::Text rest = *text;
  for (int i = 0; i < kItemsPerStep && rest.units > 0; ++i) {
    if (proximity.Completes(Proximity::TokenOf(field, rest.Take()))) return true;
  }
  *text = rest;
  return false;
}

}  // namespace

Task SegmentFilter::Evaluate(const PlanNode& node, const Bitmap& candidates, Bitmap* matches) {
  const Clause& clause = *node.clause;
  switch (clause.type) {
    case Clause::Type::kAll:
    case Clause::Type::kOptional:  // It only affects the scores.
      *matches = candidates;
      break;
    case Clause::Type::kAnd:
      co_await EvaluateAnd(node, candidates, matches);
      break;
    case Clause::Type::kOr:
    case Clause::Type::kNot:
      for (const PlanNode& child : node.children) {
        Bitmap part;
        co_await Evaluate(child, candidates, &part);
        matches->Unite(part);
      }
      if (clause.type == Clause::Type::kNot) {
        // NOT keeps the candidates that no child has matched.
        const Bitmap excluded = std::move(*matches);
        *matches = candidates;
        matches->Subtract(excluded);
      }
      break;
    case Clause::Type::kWord:
    case Clause::Type::kTags:
      for (const TermGroup& group : plan_.GroupsOf(node))
        co_await AddDocuments(runner_, segment_, group, matches);
      break;
    case Clause::Type::kNumbers:
      co_await AddInRange(clause, candidates, matches);
      break;
    case Clause::Type::kCircle:
      co_await AddInCircle(clause, matches);
      break;
    case Clause::Type::kMissing:
      *matches = segment_.field(clause.fields[0]).missing;
      break;
    case Clause::Type::kVectorRange:
      *matches = *in_range_[clause.vector_query];
      break;
  }
  // Postings still list removed documents, and those outside the scope.
  matches->Intersect(candidates);
  co_await runner_.Spend(1000);
}

Task SegmentFilter::EvaluateAnd(const PlanNode& node, const Bitmap& candidates, Bitmap* matches) {
  // Each child gets only the documents that the earlier ones have left.
  const Bitmap* left = &candidates;
  for (const PlanNode& child : node.children) {
    Bitmap narrowed;
    co_await Evaluate(child, *left, &narrowed);
    *matches = std::move(narrowed);
    if (matches->empty()) co_return;
    left = matches;
  }
  if (node.clause->slop.has_value()) co_await KeepNear(node, matches);
}

// As in RediSearch, positions run on from one field into the next. A phrase stays in its field.
Task SegmentFilter::KeepNear(const PlanNode& node, Bitmap* matches) {
  if (std::ranges::count_if(node.children, IsChoiceOfWords) < 2) co_return;
  std::vector<Proximity::Tokens> words;
  std::set<FieldId> fields;
  for (const PlanNode& child : node.children) {
    if (!IsChoiceOfWords(child)) continue;
    words.emplace_back();
    for (const TermGroup& group : plan_.GroupsOf(child)) {
      for (const FieldId field : group.fields) {
        TermIds terms;
        co_await FindTerms(runner_, *segment_.field(field).terms, group, &terms);
        for (const TermId term : terms) words.back().push_back(Proximity::TokenOf(field, term));
        fields.insert(field);
      }
    }
  }
  const uint32_t slop = node.clause->slop.value_or(0);
  const bool is_phrase = slop == 0 && node.clause->in_order;
  Proximity proximity(std::move(words), slop, node.clause->in_order);
  // Postings have no positions, so the text of each document that has all words is read.
  const Bitmap candidates = std::exchange(*matches, {});
  for (size_t doc = candidates.Next(0); doc < kSegmentDocsMax; doc = candidates.Next(doc + 1)) {
    for (const FieldId field : fields) {
      if (is_phrase || field == *fields.begin()) proximity.Reset();
      // The text is looked up again after each step, because a pause may invalidate it.
      for (uint32_t units = UINT32_MAX; units > 0 && !matches->Contains(doc);) {
        TermIndex::Text text = segment_.field(field).terms->TextOf(doc, units);
        const size_t nanos = 50 + node.children.size() * text.units;
        if (FeedSome(field, &text, proximity)) matches->Add(doc);
        units = text.units;
        co_await runner_.Spend(nanos);
      }
    }
  }
}

Task SegmentFilter::AddInRange(const Clause& clause, const Bitmap& candidates, Bitmap* matches) {
  const NumberIndex& index = segment_.field(clause.fields[0]).numbers;
  const NumberRange range = clause.numbers;
  if (!(range.min <= range.max)) co_return;
  // The segment knows the size of its live set, which saves counting the bits.
  const size_t count = &candidates == &live_.docs ? live_.count : candidates.Count();
  // Among few candidates, testing each one's number is cheaper than walking a range that may be
  // wide. FirstOf() has only one number of a document, so arrays rule that out.
  constexpr size_t kDocsPerCandidateMin = 16;
  if (index.is_single_valued() && count < segment_.size() / kDocsPerCandidateMin) {
    candidates.ForEach([&](LocalId doc) {
      if (index.FirstOf(doc) >= range.min && index.FirstOf(doc) <= range.max) matches->Add(doc);
    });
    co_await runner_.Spend(5 * count);
    co_return;
  }
  for (std::optional<NumberIndex::Posting> next({range.min, 0}); next;) {
    next = AddSome(index, *next, range.max, matches);
    co_await runner_.Spend(4 * kItemsPerStep);
  }
}

Task SegmentFilter::AddInCircle(const Clause& clause, Bitmap* matches) {
  const auto& places = segment_.field(clause.fields[0]).numbers.ascending();
  const GeoShape shape = {.center = {clause.circle.longitude, clause.circle.latitude},
                          .radius = clause.circle.radius_meters};
  // A place's number is its geohash, so each cell is one range. The cells exceed the circle.
  for (const GeoInterval cell : CellsAround(shape)) {
    auto place = places.lower_bound({cell.begin, 0});
    for (double distance = 0; place != places.end() && place->first < cell.end; ++place) {
      if (Covers(shape, GeoPlace(place->first), &distance)) matches->Add(place->second);
      if (runner_.budget().Spend(50)) continue;
      // New places may invalidate the iterator during the pause.
      const NumberIndex::Posting last = *place;
      co_await runner_.Spend(0);
      place = places.find(last);
    }
  }
}

}  // namespace slotmesh::node::search
