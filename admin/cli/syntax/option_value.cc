#include "admin/cli/syntax/option_value.h"

#include <algorithm>
#include <climits>
#include <cmath>
#include <cstdlib>
#include <variant>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "admin/cli/syntax/typos.h"
#include "admin/repository/time_text.h"
#include "admin/session/advice.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

bool InBounds(const Option& option, double number) {
  if (!std::isfinite(number) || (option.non_negative && number < 0)) return false;
  return !option.range || (option.range->min <= number && number <= option.range->max);
}

absl::Status WrongValue(const Option& option, const std::string& kind, const std::string& text) {
  const std::string bounds = BoundsText(option);
  return absl::InvalidArgumentError(StrCat(DisplayName(option), " takes ", kind,
                                           bounds.empty() ? "" : " ", bounds, ", not ",
                                           QuotedArgument(text)));
}

absl::Status ParseInto(const Option& option, const std::string& text, int* value) {
  char* end = nullptr;
  const auto number = std::strtoll(text.c_str(), &end, /*base=*/0);
  if (text.empty() || *end != '\0' || number < INT_MIN || number > INT_MAX ||
      !InBounds(option, static_cast<double>(number)))
    return WrongValue(option, "a whole number", text);
  *value = static_cast<int>(number);
  return absl::OkStatus();
}

absl::Status ParseInto(const Option& option, const std::string& text, double* value) {
  if (absl::SimpleAtod(text, value) && InBounds(option, *value)) return absl::OkStatus();
  return WrongValue(option, "a number", text);
}

absl::Status ParseInto(const Option& option, const std::string& text, absl::Duration* value) {
  const std::optional<absl::Duration> duration = ParseDurationValue(text);
  if (!duration)
    return WithAdvice(WrongValue(option, "a duration", text), "The units are ms, s, m, h and d.");
  if (!InBounds(option, absl::ToDoubleSeconds(*duration)))
    return WrongValue(option, "a duration", text);
  *value = *duration;
  return absl::OkStatus();
}

absl::Status ParseInto(const Option& option, const std::string& text, std::string* value) {
  if (option.non_empty && text.empty())
    return absl::InvalidArgumentError(DisplayName(option) + ": the value is empty");
  if (!option.choices.empty() && !std::ranges::contains(option.choices, text)) {
    return WithAdvice(WrongValue(option, Alternatives(option.choices), text),
                      DidYouMean(text, option.choices));
  }
  *value = text;
  return absl::OkStatus();
}

absl::Status ParseInto(const Option& option, const std::string& text,
                       std::vector<std::string>* values) {
  return ParseInto(option, text, &values->emplace_back());
}

absl::Status ParseInto(const Option& option, const std::string& text, bool*) {
  return WrongValue(option, "no value", text);
}

std::string AsTyped(double number) { return absl::StrFormat("%.10g", number); }
std::string AsTyped(absl::Duration duration) { return absl::FormatDuration(duration); }
std::string AsTyped(const std::string& text) { return text; }
std::string AsTyped(const std::vector<std::string>& list) { return absl::StrJoin(list, ","); }

}  // namespace

std::optional<absl::Duration> ParseDurationValue(std::string_view text) {
  absl::string_view digits = ToAbsl(text);
  const absl::Duration unit =
      absl::ConsumeSuffix(&digits, "ms") ? absl::Milliseconds(1) : absl::Seconds(1);
  if (double number = 0; absl::SimpleAtod(digits, &number)) {
    const bool valid = number >= 0 && number * unit < absl::InfiniteDuration();
    return valid ? std::optional(number * unit) : std::nullopt;
  }
  const absl::StatusOr<absl::Duration> duration = backup::ParseDurationText(text);
  return duration.ok() ? std::optional(*duration) : std::nullopt;
}

absl::Status StoreValue(const Option& option, const std::string& text) {
  return std::visit([&](auto* value) { return ParseInto(option, text, value); }, option.value);
}

std::string DisplayName(const Option& option) {
  return option.is_positional() ? absl::AsciiStrToUpper(option.name) : option.names().back();
}

std::string BoundsText(const Option& option) {
  if (!option.range) return option.non_negative ? "of at least 0" : "";
  const auto text = [&](double bound) {
    return std::holds_alternative<absl::Duration*>(option.value) ? AsTyped(absl::Seconds(bound))
                                                                 : AsTyped(bound);
  };
  return StrCat("from ", text(option.range->min), " to ", text(option.range->max));
}

std::string ValueText(const Option& option) {
  if (option.is_flag()) return "";
  return std::visit([](const auto* value) { return AsTyped(*value); }, option.value);
}

}  // namespace slotmesh::admin
