#include "node/search/parser/word_reader.h"

#include "node/resp/numbers.h"
#include "node/search/text/words.h"

namespace slotmesh::node::search {

std::optional<size_t> FindKeyword(std::string_view word, Args names) {
  for (size_t i = 0; i < names.size(); ++i) {
    if (EqualsIgnoreCase(word, names[i])) return i;
  }
  return std::nullopt;
}

void WordReader::RefuseAny(Args keywords) {
  for (const std::string_view keyword : keywords) {
    if (Take(keyword)) error_.Refuse(keyword);
  }
}

void WordReader::FailUnknown() { error_.Fail("Unknown argument `", Word(), "`"); }

std::string_view WordReader::Word() {
  if (words_.empty()) {
    FailValue("Expected an argument, but none provided");
    return "";
  }
  const std::string_view word = words_[0];
  words_.remove_prefix(1);
  return word;
}

uint64_t WordReader::Integer(uint64_t min, uint64_t max) {
  const std::optional<uint64_t> value = ParseUint64(Word());
  if (value && *value >= min && *value <= max) return *value;
  FailValue(StrCat("Expected an integer from ", min, " to ", max));
  return min;
}

double WordReader::Number(double min, double max) {
  const std::optional<double> value = ParseDouble(Word());
  if (value && *value >= min && *value <= max) return *value;
  FailValue(StrCat("Expected a number from ", min, " to ", max));
  return min;
}

size_t WordReader::Choice(Args names) {
  const std::string_view word = Word();
  const std::optional<size_t> position = FindKeyword(word, names);
  if (!position) error_.Refuse(keyword_, " ", word);
  return position.value_or(0);
}

Args WordReader::Words(size_t count) {
  if (count > words_.size()) FailValue("Expected an argument, but none provided");
  const Args list = words_.subspan(0, count);
  words_.remove_prefix(list.size());
  return list;
}

std::string WordReader::Language() {
  std::string language = ToLowerCase(Word());
  if (!IsLanguage(language)) error_.Refuse("LANGUAGE ", language);
  return language;
}

void WordReader::FailValue(std::string_view reason) {
  error_.Fail("Bad arguments for ", keyword_, ": ", reason);
}

}  // namespace slotmesh::node::search
