#include "admin/import/index_info.h"

#include <algorithm>
#include <initializer_list>
#include <map>
#include <string_view>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "node/search/parser/definition_words.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

using InfoWords = std::vector<std::string>;

std::string TextOfInfo(const node::ReplyValue& value) {
  return value.kind == node::ReplyKind::kInteger ? absl::StrCat(value.integer) : value.text;
}

bool IsAmong(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::contains(words, word);
}

// The value of `key` in a list of pairs, or null.
const node::ReplyValue* FindInInfo(const node::ReplyValue& pairs, std::string_view key) {
  for (size_t i = 0; i + 1 < pairs.elements.size(); i += 2) {
    if (pairs.elements[i].text == key) return &pairs.elements[i + 1];
  }
  return nullptr;
}

void AppendCountedList(const char* option, const node::ReplyValue& list, InfoWords* words) {
  words->insert(words->end(), {option, absl::StrCat(list.elements.size())});
  for (const node::ReplyValue& element : list.elements) words->push_back(element.text);
}

// The option of FT.CREATE for a key of FT.INFO.
std::string OptionOfInfoKey(const std::string& key) {
  static const std::map<std::string, std::string> kRenamed = {
      {"KEY_TYPE", "ON"},
      {"DEFAULT_SCORE", "SCORE"},
      {"DEFAULT_LANGUAGE", "LANGUAGE"},
      {"DATA_TYPE", "TYPE"},
      {"DIMENSIONS", "DIM"},
      {"NAME", "ALGORITHM"},
      {"NO_STEM", "NOSTEM"},
      {"WITH_SUFFIX_TRIE", "WITHSUFFIXTRIE"},
      {"INDEXES_ALL", "INDEXALL"}};
  const std::string upper = absl::AsciiStrToUpper(key);
  const auto renamed = kRenamed.find(upper);
  return renamed == kRenamed.end() ? upper : renamed->second;
}

void AppendIndexOptions(const node::ReplyValue& definition, InfoWords* words) {
  for (size_t i = 0; i + 1 < definition.elements.size(); i += 2) {
    const std::string option = OptionOfInfoKey(definition.elements[i].text);
    const node::ReplyValue& value = definition.elements[i + 1];
    // RediSearch shows these although the index was created without them.
    const bool unset = option == "INDEXALL" ? value.text == "false"
                                            : IsAmong(value.text, {"__language", "__payload"});
    if (option == "PREFIXES") {
      if (!value.elements.empty()) AppendCountedList("PREFIX", value, words);
    } else if (!unset) {
      words->insert(words->end(), {option, TextOfInfo(value)});
    }
  }
}

// valkey-search nests the options of a vector. A nested list replaces its key.
void FlattenAttribute(const node::ReplyValue& list, InfoWords* flat) {
  for (const node::ReplyValue& element : list.elements) {
    if (element.kind == node::ReplyKind::kArray) {
      if (!flat->empty()) flat->pop_back();
      FlattenAttribute(element, flat);
    } else {
      flat->push_back(TextOfInfo(element));
    }
  }
}

absl::Status AppendAttribute(const node::ReplyValue& attribute, InfoWords* words) {
  InfoWords flat;
  FlattenAttribute(attribute, &flat);
  // FT.CREATE needs these in this order: name and type, options with values, flags.
  std::map<std::string, std::string> head;
  InfoWords pairs;
  InfoWords flags;
  for (size_t i = 0; i < flat.size(); ++i) {
    const std::string option = OptionOfInfoKey(flat[i]);
    const std::string next = i + 1 < flat.size() ? flat[i + 1] : "";
    if (IsAmong(option, {"NOSTEM", "CASESENSITIVE", "WITHSUFFIXTRIE", "SORTABLE", "UNF", "NOINDEX",
                         "INDEXEMPTY", "INDEXMISSING"})) {
      // valkey-search gives each flag a value.
      if (next != "0") flags.push_back(option);
      if (IsAmong(next, {"0", "1"})) ++i;
      continue;
    }
    ++i;
    // The second TYPE is that of a vector's elements.
    if (IsAmong(option, {"IDENTIFIER", "ATTRIBUTE", "TYPE", "ALGORITHM"}) &&
        head.emplace(option, next).second)
      continue;
    const bool is_statistic = IsAmong(option, {"SIZE", "CAPACITY", "USER_INDEXED_MEMORY"});
    if (!is_statistic && !(option == "SEPARATOR" && next.empty()))
      pairs.insert(pairs.end(), {option, next});
  }
  if (!head.contains("IDENTIFIER") || !head.contains("ATTRIBUTE"))
    return absl::InvalidArgumentError("FT.INFO shows a field without a name");
  words->insert(words->end(), {head["IDENTIFIER"], "AS", head["ATTRIBUTE"], head["TYPE"]});
  if (head["TYPE"] == "VECTOR") {
    if (pairs.empty())
      return absl::InvalidArgumentError("FT.INFO omits the options of its vectors");
    words->insert(words->end(), {head["ALGORITHM"], absl::StrCat(pairs.size())});
  }
  words->insert(words->end(), pairs.begin(), pairs.end());
  words->insert(words->end(), flags.begin(), flags.end());
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<InfoWords> DefinitionOfInfo(const std::string& name, const node::ReplyValue& info) {
  const node::ReplyValue* const definition = FindInInfo(info, "index_definition");
  const node::ReplyValue* const attributes = FindInInfo(info, "attributes");
  if (definition == nullptr || attributes == nullptr)
    return absl::InvalidArgumentError("the reply to FT.INFO has an unknown form");
  InfoWords words = {name};
  AppendIndexOptions(*definition, &words);
  if (const node::ReplyValue* const options = FindInInfo(info, "index_options")) {
    for (const node::ReplyValue& option : options->elements) words.push_back(option.text);
  }
  for (const char* const key : {"stopwords_list", "stop_words"}) {
    if (const node::ReplyValue* const list = FindInInfo(info, key))
      AppendCountedList("STOPWORDS", *list, &words);
  }
  words.emplace_back("SCHEMA");
  for (const node::ReplyValue& attribute : attributes->elements)
    RETURN_IF_ERROR(AppendAttribute(attribute, &words));
  const std::vector<std::string_view> views(words.begin(), words.end());
  ASSIGN_OR_RETURN(const node::search::Definition parsed, node::search::ParseDefinition(views));
  return node::search::DefinitionWords(parsed);
}

uint64_t BytesOfInfo(const node::ReplyValue& info) {
  constexpr double kMebibytesMax = 1 << 30;
  const node::ReplyValue* const size = FindInInfo(info, "total_index_memory_sz_mb");
  double mebibytes = 0;
  if (size == nullptr || !absl::SimpleAtod(TextOfInfo(*size), &mebibytes)) return 0;
  return mebibytes > 0 && mebibytes < kMebibytesMax ? static_cast<uint64_t>(mebibytes * (1 << 20))
                                                    : 0;
}

}  // namespace slotmesh::admin
