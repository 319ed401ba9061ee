#include "node/search/matching/segment_filter.h"

#include <algorithm>
#include <set>
#include <utility>

#include "node/data/geohash.h"
#include "node/search/matching/proximity.h"
#include "node/search/matching/terms.h"

namespace slotmesh::node::search {
namespace {

constexpr int kItemsPerStep = 1024;

bool IsChoiceOfWords(const PlanNode& node) {
  if (node.clause->type != Clause::Type::kOr) return node.clause->type == Clause::Type::kWord;
  return !node.children.empty() && std::ranges::all_of(node.children, IsChoiceOfWords);
}

// The next two do one step of a loop. Outside a coroutine, their variables stay in registers.

template <typename Iterator>
Iterator AddSome(Iterator next, Iterator end, Bitmap* docs) {
  for (int i = 0; i < kItemsPerStep && next != end; ++i, ++next) docs->Add(next->second);
  return next;
}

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
    case Clause::Type::kOptional:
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
      if (clause.type == Clause::Type::kNot) matches->Subtract(std::exchange(*matches, candidates));
      break;
    case Clause::Type::kWord:
    case Clause::Type::kTags:
      for (const TermGroup& group : plan_.GroupsOf(node))
        co_await AddDocuments(slices_, segment_, group, matches);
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
  matches->Intersect(candidates);
  co_await slices_.Spend(1000);
}

Task SegmentFilter::EvaluateAnd(const PlanNode& node, const Bitmap& candidates, Bitmap* matches) {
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
        co_await FindTerms(slices_, *segment_.field(field).terms, group, &terms);
        for (const TermId term : terms) words.back().push_back(Proximity::TokenOf(field, term));
        fields.insert(field);
      }
    }
  }
  const uint32_t slop = node.clause->slop.value_or(0);
  const bool is_phrase = slop == 0 && node.clause->in_order;
  Proximity proximity(std::move(words), slop, node.clause->in_order);
  const Bitmap candidates = std::exchange(*matches, {});
  for (size_t doc = candidates.Next(0); doc < kSegmentDocsMax; doc = candidates.Next(doc + 1)) {
    for (const FieldId field : fields) {
      if (is_phrase || field == *fields.begin()) proximity.Reset();
      TermIndex::Text text = segment_.field(field).terms->TextOf(doc);
      while (text.units > 0 && !matches->Contains(doc)) {
        co_await slices_.Spend(50 + node.children.size() * text.units);
        if (FeedSome(field, &text, proximity)) matches->Add(doc);
      }
    }
  }
}

Task SegmentFilter::AddInRange(const Clause& clause, const Bitmap& candidates, Bitmap* matches) {
  const NumberIndex& index = segment_.field(clause.fields[0]).numbers;
  const NumberRange range = clause.numbers;
  if (!(range.min <= range.max)) co_return;
  const size_t count = &candidates == &segment_.live() ? segment_.live_count() : candidates.Count();
  if (index.is_single_valued() && count < segment_.size() / 16) {
    candidates.ForEach([&](LocalId doc) {
      if (index.FirstOf(doc) >= range.min && index.FirstOf(doc) <= range.max) matches->Add(doc);
    });
    co_await slices_.Spend(5 * count);
    co_return;
  }
  const auto end = index.ascending().upper_bound({range.max, kSegmentDocsMax - 1});
  for (auto next = index.ascending().lower_bound({range.min, 0}); next != end;) {
    next = AddSome(next, end, matches);
    co_await slices_.Spend(4 * kItemsPerStep);
  }
}

Task SegmentFilter::AddInCircle(const Clause& clause, Bitmap* matches) {
  const auto& places = segment_.field(clause.fields[0]).numbers.ascending();
  const GeoShape shape = {.center = {clause.circle.longitude, clause.circle.latitude},
                          .radius = clause.circle.radius_meters};
  for (const GeoInterval cell : CellsAround(shape)) {
    auto place = places.lower_bound({cell.begin, 0});
    for (double distance = 0; place != places.end() && place->first < cell.end; ++place) {
      if (Covers(shape, GeoPlace(place->first), &distance)) matches->Add(place->second);
      co_await slices_.Spend(50);
    }
  }
}

}  // namespace slotmesh::node::search
