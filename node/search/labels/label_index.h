// The keys of one database's time series, by their labels.
//
// Each label has its keys in the order of their bytes, which is the order of replies. A query can
// therefore pause at any key, and resume after it whatever has changed. All structures are B-trees,
// so no change rehashes. Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_LABELS_LABEL_INDEX_H_
#define SLOTMESH_NODE_SEARCH_LABELS_LABEL_INDEX_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "absl/container/btree_set.h"
#include "absl/container/inlined_vector.h"
#include "node/timeseries/label_filter.h"
#include "node/timeseries/labels.h"

namespace slotmesh::node::search {

class LabelIndex {
  struct Member;
  struct Term;
  // Compares members by their keys, and terms by their labels.
  struct ByText {
    using is_transparent = void;
    static std::string_view TextOf(std::string_view text) { return text; }
    static std::string_view TextOf(const Member* member);
    static std::string_view TextOf(const Term* term);
    bool operator()(const auto& a, const auto& b) const { return TextOf(a) < TextOf(b); }
  };
  using Members = absl::btree_set<Member*, ByText>;

 public:
  // Lists keys in ascending order, among which are all that match a filter. It is invalid after a
  // change of the index.
  class Cursor {
   public:
    // Begins after the key `after`, or at the start.
    Cursor(const LabelIndex& index, const timeseries::LabelFilter& filter,
           std::optional<std::string_view> after);

    std::optional<std::string_view> Next();

   private:
    struct Run {
      Members::const_iterator at;
      Members::const_iterator end;
    };
    static bool IsLater(const Run& a, const Run& b) { return ByText()(*b.at, *a.at); }

    absl::InlinedVector<Run, 4> heap_;  // None is empty.
    const Member* last_ = nullptr;
  };

  LabelIndex() = default;
  LabelIndex(const LabelIndex&) = delete;
  LabelIndex& operator=(const LabelIndex&) = delete;
  ~LabelIndex();

  // Replaces the key's labels. A key without any is not indexed.
  void Put(std::string_view key, const timeseries::Labels& labels);
  // The key may be absent, and may be a view of the index's own copy.
  void Erase(std::string_view key);

  size_t size() const { return members_.size(); }
  // An estimate, which is 0 for an empty index.
  size_t bytes() const { return bytes_; }

 private:
  using Terms = absl::InlinedVector<const Term*, 4>;

  // The terms of the matcher that lists the fewest keys. Nothing if no matcher selects.
  std::optional<Terms> RarestTerms(const timeseries::LabelFilter& filter) const;
  Term* TermFor(std::string_view label);

  Members members_;                       // Owned.
  absl::btree_set<Term*, ByText> terms_;  // Owned. None is empty.
  size_t bytes_ = 0;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_LABELS_LABEL_INDEX_H_
