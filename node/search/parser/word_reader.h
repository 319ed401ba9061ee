// Reads the options of a command. Keywords ignore case. A missing or bad value is an error that
// names the last keyword. Thread-compatible, and borrows its arguments.
#ifndef SLOTMESH_NODE_SEARCH_PARSER_WORD_READER_H_
#define SLOTMESH_NODE_SEARCH_PARSER_WORD_READER_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "node/resp/args.h"
#include "node/search/parser/first_error.h"

namespace slotmesh::node::search {

// The position of the keyword among `names`.
std::optional<size_t> FindKeyword(std::string_view word, Args names);

class WordReader {
 public:
  WordReader(Args words, FirstError& error, std::string_view keyword = "the command")
      : words_(words), error_(error), keyword_(keyword) {}

  FirstError& error() { return error_; }
  Args rest() const { return words_; }
  // False at the end, and after an error.
  bool more() const { return !words_.empty() && error_.ok(); }

  // Skips the next word if it is the keyword.
  bool Take(std::string_view keyword) {
    if (words_.empty() || words_[0].size() != keyword.size()) return false;
    if (!EqualsIgnoreCase(words_[0], keyword)) return false;
    keyword_ = keyword;
    words_.remove_prefix(1);
    return true;
  }
  // Fails if the next word is one of these unsupported keywords.
  void RefuseAny(Args keywords);
  // Fails because of the next word.
  void FailUnknown();

  std::string_view Word();
  Args Words(size_t count);
  uint64_t Integer(uint64_t min = 0, uint64_t max = INT64_MAX);
  double Number(double min, double max);
  // The position of the next word among `names`. Any other word is refused.
  size_t Choice(Args names);
  // A count, and that many words.
  Args List() { return Words(Integer()); }
  // The lower-case name of a language that has a stemmer.
  std::string Language();

 private:
  void FailValue(std::string_view reason);

  Args words_;
  FirstError& error_;
  std::string_view keyword_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_PARSER_WORD_READER_H_
