#include "node/search/labels/label_index.h"

#include <algorithm>
#include <memory>
#include <new>
#include <utility>

#include "node/data/size_class.h"
#include "node/records/block.h"

namespace slotmesh::node::search {
namespace {

// One element of a B-tree of pointers, whose nodes are about three quarters full.
constexpr size_t kElementBytes = 12;
// The root of a B-tree with one element.
constexpr size_t kRootBytes = 32;

// Allocates a T with `more` bytes behind it.
template <typename T>
T* NewWithTail(size_t more) {
  return new (::operator new(sizeof(T) + more)) T();
}

template <typename T>
void DeleteWithTail(T* object) {
  std::destroy_at(object);
  ::operator delete(object);
}

}  // namespace

// One series. Its terms and its key follow it.
struct LabelIndex::Member {
  std::span<Term*> terms() { return {reinterpret_cast<Term**>(this + 1), term_count}; }
  char* key() { return reinterpret_cast<char*>(terms().data() + term_count); }
  size_t bytes() const {
    return RoundToSizeClass(sizeof(*this) + term_count * kBytesOf<Term*> + key_size) +
           (1 + term_count) * kElementBytes;
  }

  uint32_t term_count;
  uint32_t key_size;
};

// One label with its series. The encoded label follows it.
struct LabelIndex::Term {
  char* label() { return reinterpret_cast<char*>(this + 1); }
  size_t bytes() const { return RoundToSizeClass(sizeof(*this) + label_size) + kRootBytes; }

  Members members;
  size_t label_size;
};

std::string_view LabelIndex::ByText::TextOf(const Member* member) {
  return {const_cast<Member*>(member)->key(), member->key_size};
}

std::string_view LabelIndex::ByText::TextOf(const Term* term) {
  return {const_cast<Term*>(term)->label(), term->label_size};
}

LabelIndex::~LabelIndex() {
  for (Term* term : terms_) DeleteWithTail(term);
  for (Member* member : members_) DeleteWithTail(member);
}

LabelIndex::Term* LabelIndex::TermFor(std::string_view label) {
  const auto at = terms_.lower_bound(label);
  if (at != terms_.end() && ByText::TextOf(*at) == label) return *at;
  Term* const term = NewWithTail<Term>(label.size());
  term->label_size = label.copy(term->label(), label.size());
  bytes_ += term->bytes();
  terms_.insert(at, term);
  return term;
}

void LabelIndex::Put(std::string_view key, const timeseries::Labels& labels) {
  Erase(key);
  if (labels.empty()) return;
  absl::InlinedVector<Term*, 16> terms;
  for (auto label = labels.begin(); label != labels.end(); ++label)
    terms.push_back(TermFor(label.encoded()));
  std::ranges::sort(terms);
  terms.erase(std::unique(terms.begin(), terms.end()), terms.end());
  auto* const member = NewWithTail<Member>(terms.size() * kBytesOf<Term*> + key.size());
  member->term_count = terms.size();
  member->key_size = key.copy(member->key(), key.size());
  std::ranges::copy(terms, member->terms().begin());
  bytes_ += member->bytes();
  members_.insert(member);
  for (Term* term : terms) term->members.insert(member);
}

void LabelIndex::Erase(std::string_view key) {
  const auto found = members_.find(key);
  if (found == members_.end()) return;
  Member* const member = *found;
  members_.erase(found);
  for (Term* term : member->terms()) {
    term->members.erase(member);
    if (!term->members.empty()) continue;
    terms_.erase(term);
    bytes_ -= term->bytes();
    DeleteWithTail(term);
  }
  bytes_ -= member->bytes();
  DeleteWithTail(member);
}

std::optional<LabelIndex::Terms> LabelIndex::RarestTerms(
    const timeseries::LabelFilter& filter) const {
  std::optional<Terms> rarest;
  size_t fewest = SIZE_MAX;
  for (const timeseries::LabelMatcher& matcher : filter.matchers) {
    if (!matcher.selects()) continue;
    Terms terms;
    size_t keys = 0;
    for (const std::string_view value : matcher.values) {
      timeseries::Labels one;
      // No series can have a label beyond the limit.
      const auto found =
          one.Add({matcher.name, value}) ? terms_.find(one.begin().encoded()) : terms_.end();
      if (found == terms_.end()) continue;
      terms.push_back(*found);
      keys += (*found)->members.size();
    }
    if (keys >= fewest) continue;
    fewest = keys;
    rarest = std::move(terms);
  }
  return rarest;
}

LabelIndex::Cursor::Cursor(const LabelIndex& index, const timeseries::LabelFilter& filter,
                           std::optional<std::string_view> after) {
  const auto add = [&](const Members& members) {
    const Run run = {after ? members.upper_bound(*after) : members.begin(), members.end()};
    if (run.at != run.end) heap_.push_back(run);
  };
  const std::optional<Terms> terms = index.RarestTerms(filter);
  if (!terms) {
    add(index.members_);
    return;
  }
  for (const Term* term : *terms) add(term->members);
  std::ranges::make_heap(heap_, IsLater);
}

std::optional<std::string_view> LabelIndex::Cursor::Next() {
  while (!heap_.empty()) {
    std::ranges::pop_heap(heap_, IsLater);
    Run& run = heap_.back();
    const Member* const member = *run.at;
    if (++run.at == run.end) {
      heap_.pop_back();
    } else {
      std::ranges::push_heap(heap_, IsLater);
    }
    // A series that repeats a name can be in several runs.
    if (std::exchange(last_, member) != member) return ByText::TextOf(member);
  }
  return std::nullopt;
}

}  // namespace slotmesh::node::search
