#include "node/search/parser/scanner.h"

#include "absl/strings/ascii.h"
#include "node/resp/errors.h"
#include "node/resp/numbers.h"
#include "node/search/parser/limits.h"
#include "node/search/text/words.h"

namespace slotmesh::node::search {

std::string Unescaped(std::string_view text) {
  std::string plain;
  for (size_t i = 0; i < text.size(); ++i) {
    const bool escapes = text[i] == '\\' && i + 1 < text.size() &&
                         (absl::ascii_ispunct(text[i + 1]) || absl::ascii_isspace(text[i + 1]));
    if (escapes) ++i;
    plain += text[i];
  }
  return plain;
}

Scanner::Level::Level(Scanner& scanner) : scanner_(scanner) {
  scanner.error_.CheckLimit(++scanner.depth_, kNestingMax, "levels of nesting");
}

Scanner::Scanner(std::string_view text, const Parameters& parameters, FirstError& error)
    : text_(text), parameters_(parameters), error_(error), expanded_bytes_(text.size()) {
  error_.CheckLimit(expanded_bytes_, kQueryBytesMax, "bytes in the query");
}

// Redis OM needs this error without the code ERR.
void Scanner::FailSyntax() {
  constexpr size_t kQuotedBytesMax = 64;
  if (!error_.ok()) return;
  error_.Update(WireStatus(StrCat("-Syntax error at offset ", offset_, " near ",
                                  last_word_.substr(0, kQuotedBytesMax))));
}

std::string_view Scanner::TakeBytes(size_t count) {
  last_word_ = rest().substr(0, count);
  offset_ += last_word_.size();
  return last_word_;
}

bool Scanner::TakeAdjacent(std::string_view token) {
  if (!rest().starts_with(token)) return false;
  offset_ += token.size();
  return true;
}

size_t Scanner::WordSize(std::string_view also) const {
  const std::string_view text = rest();
  size_t size = 0;
  for (; size < text.size(); ++size) {
    if (SeparatesWords(text[size]) && !also.contains(text[size])) break;
    if (text[size] == '\\' && size + 1 < text.size()) ++size;
  }
  return size;
}

size_t Scanner::NumberSize() const {
  const std::string_view text = rest();
  size_t size = 0;
  // Extends the number by `start` and the digits behind it, but only if there are such digits.
  const auto take_digits_after = [&](std::string_view start) {
    if (!EqualsIgnoreCase(text.substr(size, start.size()), start)) return false;
    size_t end = size + start.size();
    while (end < text.size() && absl::ascii_isdigit(text[end])) ++end;
    if (end == size + start.size()) return false;
    size = end;
    return true;
  };
  if (!take_digits_after("") && !take_digits_after("-")) return 0;
  take_digits_after(".");
  if (!take_digits_after("e") && !take_digits_after("e-")) take_digits_after("e+");
  return size;
}

std::string Scanner::Word(std::string_view also) {
  const size_t size = WordSize(also);
  if (size == 0) FailSyntax();
  return Unescaped(TakeBytes(size));
}

std::string_view Scanner::Parameter() {
  const std::string name = Word();
  const auto found = parameters_.find(name);
  if (found == parameters_.end()) {
    error_.Fail("No such parameter `", name, "`");
    return "";
  }
  expanded_bytes_ += found->second.size();
  // Each use counts, because a short query could otherwise repeat a large parameter many times.
  if (!error_.CheckLimit(expanded_bytes_, kQueryBytesMax, "bytes in the query")) return "";
  return found->second;
}

std::optional<std::string_view> Scanner::Quoted(char quote) {
  const std::string_view text = rest();
  if (!text.starts_with(quote)) return std::nullopt;
  for (size_t i = 1; i < text.size(); i += text[i] == '\\' ? 2 : 1) {
    if (text[i] == quote) return TakeBytes(i + 1).substr(1, i - 1);
  }
  return std::nullopt;
}

std::string_view Scanner::SkipBlanks() {
  while (offset_ < text_.size() && absl::ascii_isspace(text_[offset_])) ++offset_;
  return rest();
}

bool Scanner::TakeKeyword(std::string_view keyword) {
  if (!EqualsIgnoreCase(SkipBlanks().substr(0, keyword.size()), keyword)) return false;
  return WordSize() == keyword.size() && !TakeBytes(keyword.size()).empty();
}

void Scanner::Expect(std::string_view token) {
  if (!Take(token)) FailSyntax();
}

std::string_view Scanner::Argument() {
  if (Take("$")) return Parameter();
  const size_t size = WordSize("+-.");
  if (size == 0) FailSyntax();
  return TakeBytes(size);
}

double Scanner::Number() {
  const bool negative = Take("-");
  if (!negative) Take("+");
  const bool is_parameter = Sees("$");
  const std::string_view text = Argument();
  const std::optional<double> number = ParseDouble(text);
  if (number) return negative ? -*number : *number;
  if (is_parameter) {
    error_.Fail("Invalid numeric value (", text, ") for a parameter");
  } else {
    FailSyntax();
  }
  return 0;
}

}  // namespace slotmesh::node::search
