#include "node/commands/testing/random_requests.h"

#include <iterator>

#include "slots/base/check.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr uint64_t kRepeatsMax = 3;

}  // namespace

void RandomRequests::Add(absl::Span<const CommandSpec> rows) {
  for (const CommandSpec& row : rows) AddRow(row, {});
}

void RandomRequests::AddRow(const CommandSpec& row, const Words& container) {
  Words name = container;
  name.emplace_back(row.name);
  for (const CommandSpec& sub : row.subcommands) AddRow(sub, name);
  const Flag wanted = options_.reads ? Flag::kWrite | Flag::kReadOnly : Flag::kWrite;
  if (!Has(row.flags, wanted) || row.handler == nullptr) return;
  auto arguments = ParseArguments(row.arguments);
  CHECK(arguments.has_value());
  rows_.push_back({std::move(name), &row, *std::move(arguments)});
}

RandomRequests::Words RandomRequests::Next(size_t which) {
  const Row& row = rows_[which];
  Words words = row.name;
  AddAll(row.arguments, *row.spec, &words);
  return words;
}

void RandomRequests::AddAll(const std::vector<Argument>& arguments, const CommandSpec& row,
                            Words* words) {
  const uint64_t repeats = 1 + Pick(kRepeatsMax);
  for (const Argument& argument : arguments) {
    if (argument.optional && Pick(3) != 0) continue;
    AddOne(argument, row, repeats, words);
  }
}

void RandomRequests::AddOne(const Argument& argument, const CommandSpec& row, uint64_t repeats,
                            Words* words) {
  if (argument.type == "pure-token") return words->push_back(std::string(argument.token));
  for (uint64_t i = 0; i < (argument.multiple ? repeats : 1); ++i) {
    if (!argument.token.empty() && (i == 0 || argument.multiple_token)) {
      words->push_back(std::string(argument.token));
    }
    if (argument.type == "block") {
      AddAll(argument.arguments, row, words);
    } else if (argument.type == "oneof") {
      AddOne(argument.arguments[Pick(argument.arguments.size())], row, repeats, words);
    } else {
      words->push_back(Word(argument, row, repeats));
    }
  }
}

std::string RandomRequests::Word(const Argument& argument, const CommandSpec& row,
                                 uint64_t repeats) {
  if (argument.name.starts_with("num")) return std::to_string(repeats);
  if (argument.type == "key") return Key(row.group);
  if (argument.type == "integer") return Integer(argument.name);
  if (argument.type == "double") return Double(argument.name);
  if (argument.type == "pattern") return "nosort";
  if (argument.type == "unix-time") {
    const int64_t at = options_.now_ms + static_cast<int64_t>(Pick(20'000)) - 2000;
    return std::to_string(argument.name.ends_with("milliseconds") ? at : at / 1000);
  }
  // Only it knows a word for what is new.
  if (row.name == "xreadgroup" && argument.name == "id" && Pick(4) != 0) return ">";
  return Text(argument.name);
}

std::string RandomRequests::Key(std::string_view group) {
  struct Kind {
    std::string_view group;
    char letter;
  };
  constexpr Kind kKinds[] = {{"string", 's'}, {"list", 'l'},        {"set", 'm'},
                             {"hash", 'h'},   {"sorted-set", 'z'},  {"stream", 'x'},
                             {"bitmap", 's'}, {"hyperloglog", 'p'}, {"geo", 'z'},
                             {"array", 'a'},  {"vector_set", 'v'}};
  char letter = "slmhzxpa"[Pick(8)];  // Of commands for all types; and at times of the wrong one.
  for (const Kind& kind : kKinds) {
    if (kind.group == group && Pick(30) != 0) letter = kind.letter;
  }
  return StrCat(std::string_view(&letter, 1), Pick(options_.keys));
}

std::string RandomRequests::Integer(std::string_view name) {
  if (name.find("db") != name.npos || name.starts_with("index")) {
    return Number(static_cast<uint64_t>(options_.databases));
  }
  if (name == "ttl" || name == "milliseconds") return Number(20'000);
  if (name == "value") return Number(2);
  if (name == "offset") return Number(300);
  if (name == "entriesread" || name == "entries-added") return Number(1000);
  return std::to_string(static_cast<int64_t>(Pick(12)) - 1);
}

std::string RandomRequests::Double(std::string_view name) {
  if (name == "timeout") return "0.001";
  if (name == "radius") return "1000";
  return StrCat(Pick(80), ".", Pick(10));
}

std::string RandomRequests::Text(std::string_view name) {
  if (name == "member") return StrCat("m", Pick(80));
  if (name == "field") return StrCat("f", Pick(50));
  if (name == "group") return StrCat("g", Pick(2));
  if (name == "consumer") return StrCat("c", Pick(4));
  if (name == "encoding") return StrCat(Pick(2) == 0 ? "u" : "i", 1 + Pick(60));
  if (name == "min-idle-time") return "0";
  if (name == "threshold") return Number(60);
  if (name == "subcommand") return "TODENSE";
  if (name == "min" || name == "max") return Bound();
  if (name == "serialized-value" && options_.payload != nullptr) return options_.payload();
  if (name == "start" || name.find("id") != name.npos || name == "ID") return Id();
  return Value();
}

std::string RandomRequests::Value() {
  if (Pick(2) == 0) return Number(Pick(2) == 0 ? 4 : 1000);
  return std::string(Pick(10) == 0 ? Pick(500) : Pick(60), static_cast<char>('a' + Pick(26)));
}

std::string RandomRequests::Id() {
  // As '*' gave them in the beginning, or small ones.
  return StrCat(Pick(4) != 0 ? begin_ms_ : static_cast<int64_t>(Pick(20)), "-", Pick(4));
}

std::string RandomRequests::Bound() {
  const std::string words[] = {"-inf", "+inf", "-", "+", StrCat("[m", Pick(80)), Number(80)};
  return words[Pick(std::size(words))];
}

}  // namespace slotmesh::node
