// Reads the tokens of a query or an expression, and resolves its parameters. A parameter yields one
// value, and is never scanned for operators. Thread-compatible, and borrows its arguments.
#ifndef SLOTMESH_NODE_SEARCH_PARSER_SCANNER_H_
#define SLOTMESH_NODE_SEARCH_PARSER_SCANNER_H_

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "absl/container/flat_hash_map.h"
#include "node/search/parser/first_error.h"

namespace slotmesh::node::search {

using Parameters = absl::flat_hash_map<std::string_view, std::string_view>;

// Removes each backslash that precedes a blank or punctuation.
std::string Unescaped(std::string_view text);

class Scanner {
 public:
  // Counts one level of kNestingMax while it exists, which bounds the parsers' recursion.
  class Level {
   public:
    explicit Level(Scanner& scanner);
    ~Level() { --scanner_.depth_; }

   private:
    Scanner& scanner_;
  };

  Scanner(std::string_view text, const Parameters& parameters, FirstError& error);

  FirstError& error() { return error_; }
  size_t offset() const { return offset_; }
  // The size of the text, and of the parameters that it has used so far.
  size_t expanded_bytes() const { return expanded_bytes_; }
  void Seek(size_t offset) { offset_ = offset; }
  // Empty after an error, which ends all loops.
  std::string_view rest() const { return error_.ok() ? text_.substr(offset_) : ""; }
  void FailSyntax();

  // --- These start exactly at the offset. ---

  std::string_view TakeBytes(size_t count);
  bool TakeAdjacent(std::string_view token);
  // The size of the word, with its escapes. It may contain the characters in `also`.
  size_t WordSize(std::string_view also = "") const;
  // The size of the decimal number, with its minus sign.
  size_t NumberSize() const;
  // A word without its escapes. Fails if there is none.
  std::string Word(std::string_view also = "");
  // Reads a parameter's name, and returns its value.
  std::string_view Parameter();
  // The text between two quotes, with its escapes. Nothing if either quote is missing.
  std::optional<std::string_view> Quoted(char quote);

  // --- These skip blanks first. ---

  // Returns rest().
  std::string_view SkipBlanks();
  bool Sees(std::string_view token) { return SkipBlanks().starts_with(token); }
  bool Take(std::string_view token) { return Sees(token) && TakeAdjacent(token); }
  // Takes a whole word, whatever its case.
  bool TakeKeyword(std::string_view keyword);
  void Expect(std::string_view token);
  // A parameter's value, a word, or a number.
  std::string_view Argument();
  // A number, or a parameter with an optional sign.
  double Number();

 private:
  const std::string_view text_;
  const Parameters& parameters_;
  FirstError& error_;
  size_t offset_ = 0;
  size_t expanded_bytes_;
  int depth_ = 0;
  std::string_view last_word_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_PARSER_SCANNER_H_
