#include "admin/repository/time_text.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "slots/base/plain_text.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::backup {
namespace {

struct TimeUnit {
  std::string_view name;
  int64_t seconds;
  bool exact = true;
};

// The first unit that begins with a text counts, so "m" means minutes.
constexpr TimeUnit kTimeUnits[] = {{"seconds", 1},
                                   {"secs", 1},
                                   {"minutes", 60},
                                   {"mins", 60},
                                   {"hours", 3600},
                                   {"hrs", 3600},
                                   {"days", 86'400},
                                   {"weeks", 604'800},
                                   {"months", 2'678'400, false},
                                   {"years", 31'622'400, false}};

// Removes and returns the characters at the start of *text that are among `set`.
absl::string_view TakeWhile(absl::string_view set, absl::string_view* text) {
  const absl::string_view taken = text->substr(0, text->find_first_not_of(set));
  *text = absl::StripLeadingAsciiWhitespace(text->substr(taken.size()));
  return taken;
}

std::string Normalized(std::string_view text) {
  return absl::AsciiStrToLower(absl::StripAsciiWhitespace(ToAbsl(text)));
}

absl::StatusOr<absl::Duration> SumOfUnits(std::string_view text, bool only_exact) {
  constexpr absl::Duration kLongest = absl::Hours(24 * 365 * 50);
  const std::string lower = Normalized(text);
  absl::string_view rest = lower;
  absl::Duration sum;
  do {
    double number = 0;
    const bool has_number = absl::SimpleAtod(TakeWhile("0123456789.", &rest), &number);
    const std::string_view name = ToStd(TakeWhile("abcdefghijklmnopqrstuvwxyz", &rest));
    const auto* const unit = std::ranges::find_if(kTimeUnits, [&](const TimeUnit& one) {
      return !name.empty() && one.name.starts_with(name) && (one.exact || !only_exact);
    });
    if (has_number && unit != std::end(kTimeUnits)) sum += number * absl::Seconds(unit->seconds);
    if (!has_number || unit == std::end(kTimeUnits) || sum > kLongest) {
      return absl::InvalidArgumentError(
          StrCat("'", PrintableText(text), "' is not a duration such as 30s, 10m, 24h or 7d"));
    }
  } while (!rest.empty());
  return sum;
}

}  // namespace

absl::StatusOr<absl::Duration> ParseDurationText(std::string_view text) {
  return SumOfUnits(text, /*only_exact=*/false);
}

std::string DurationText(int64_t seconds) {
  for (const TimeUnit& unit : {TimeUnit{"day", 86'400}, {"hour", 3600}, {"minute", 60}}) {
    if (seconds % unit.seconds == 0) return Counted(seconds / unit.seconds, unit.name);
  }
  return Counted(seconds, "second");
}

absl::StatusOr<int64_t> ParseMoment(std::string_view text, absl::Time now) {
  const std::string lower = Normalized(text);
  if (absl::string_view before = lower; absl::ConsumeSuffix(&before, "ago")) {
    ASSIGN_OR_RETURN(const auto ago, SumOfUnits(ToStd(absl::StripTrailingAsciiWhitespace(before)),
                                                /*only_exact=*/true));
    return absl::ToUnixMillis(now - ago);
  }
  // `date --rfc-3339` puts a space behind the day, and `date -Ins` a comma before the fraction.
  const std::string upper =
      absl::StrReplaceAll(absl::AsciiStrToUpper(lower), {{",", "."}, {"UTC", "Z"}});
  for (const std::string_view format :
       {"%Y-%m-%dT%H:%M:%E*S %Ez", "%Y-%m-%dT%H:%M %Ez", "%Y-%m-%d %H:%M:%E*S %Ez",
        "%Y-%m-%d %H:%M %Ez", "%a %b %d %H:%M:%S %Ez %Y", "%a %b %d %I:%M:%S %p %Ez %Y", "%s"}) {
    // A small number is more likely a date or a duration than a Unix time.
    const absl::Time first = absl::FromUnixSeconds(format == "%s" ? 1'000'000'000 : 0);
    absl::Time time;
    if (absl::ParseTime(ToAbsl(format), upper, &time, nullptr) && time >= first &&
        time < absl::FromUnixSeconds(int64_t{1} << 37))
      return absl::ToUnixMillis(time);
  }
  return absl::InvalidArgumentError(
      StrCat("'", PrintableText(text),
             "' is not a time with a zone, such as 2027-01-31T14:05:00Z, "
             "2027-01-31T15:05:00+01:00 or '10m ago'"));
}

std::string MomentText(int64_t unix_ms) {
  return absl::FormatTime("%Y-%m-%dT%H:%M:%E3SZ", absl::FromUnixMillis(unix_ms),
                          absl::UTCTimeZone());
}

}  // namespace slotmesh::backup
