#include "admin/import/excess_digits.h"

#include <algorithm>
#include <optional>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "node/data/hash.h"
#include "node/json/number_text.h"

namespace slotmesh::admin {
namespace {

std::string SignificantDigits(std::string_view number) {
  std::string digits(number.substr(0, number.find_first_of("eE")));
  std::erase_if(digits, [](char c) { return !absl::ascii_isdigit(c); });
  digits.erase(digits.find_last_not_of('0') + 1);
  digits.erase(0, digits.find_first_not_of('0'));
  return digits;
}

bool SurvivesLoading(std::string_view number) {
  const std::optional<node::json::Value> loaded = node::json::ParseNumber(number);
  if (!loaded.has_value()) return false;
  char buffer[node::json::kNumberTextMax];
  const std::string_view printed(buffer, node::json::FormatNumber(loaded->view(), buffer));
  if (printed == number) return true;
  const std::string digits = SignificantDigits(number);
  return digits == SignificantDigits(printed) ||
         digits == SignificantDigits(absl::StrFormat("%.17g", loaded->view().number()));
}

}  // namespace

uint64_t HashOfExcessDigits(std::string_view json) {
  uint64_t hash = 0;
  uint64_t place = 0;
  bool in_string = false;
  for (size_t at = 0; at < json.size();) {
    const char c = json[at];
    if (in_string || (c != '-' && !absl::ascii_isdigit(c))) {
      if (c == '"') in_string = !in_string;
      at += c == '\\' ? 2 : 1;
      continue;
    }
    const size_t end = std::min(json.find_first_not_of("0123456789+-.eE", at), json.size());
    const std::string_view number = json.substr(at, end - at);
    if (!SurvivesLoading(number)) hash += node::HashBytes(SignificantDigits(number), place);
    ++place;
    at = end;
  }
  return hash;
}

}  // namespace slotmesh::admin
