// Adds up the steps of one node's search for big keys, or of its tally of prefixes.
//
// Thread-compatible. It keeps a bounded number of rows, and adds the smaller ones to `rest`.
#ifndef SLOTMESH_ADMIN_CLI_LOAD_KEY_SEARCH_H_
#define SLOTMESH_ADMIN_CLI_LOAD_KEY_SEARCH_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "admin/cli/load/prefix_sample.h"
#include "admin/load/reports.h"
#include "admin/load/totals.h"

namespace slotmesh::admin {

class KeySearch {
 public:
  // `question` says what to look for. The search walks over all keys, unless the node has more than
  // `samples`.
  KeySearch(KeyQuestion question, std::optional<uint64_t> samples, size_t rows_max)
      : question_(std::move(question)), samples_(samples), rows_max_(rows_max) {}

  // The first question asks only for the number of keys. REQUIRES: !done().
  const KeyQuestion& question() const { return question_; }
  void Take(const KeyReport& step);

  bool done() const { return done_; }
  bool sampled() const { return started_ && !question_.cursor.has_value(); }
  uint64_t seen() const { return seen_; }
  uint64_t total() const { return total_; }
  uint64_t planned() const { return sampled() ? samples_.value_or(0) : total_; }
  // The numbers of a sampled prefix are estimates for all keys.
  std::vector<KeyLoad> Rows() const;
  KeyLoad Rest() const;

 private:
  void Start();
  void Add(const KeyLoad& row);
  void DropSmallerHalf();

  KeyQuestion question_;
  std::optional<uint64_t> samples_;
  size_t rows_max_;
  bool started_ = false;
  bool done_ = false;
  uint64_t seen_ = 0;
  uint64_t total_ = 0;
  std::map<KeyIdentity, KeyLoad> rows_;
  KeyLoad rest_;
  std::optional<PrefixSample> prefix_sample_;  // Replaces `rows_` and `rest_`.
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_LOAD_KEY_SEARCH_H_
