// Times and durations of backups, as people type and read them. Pure functions.
#ifndef SLOTMESH_ADMIN_REPOSITORY_TIME_TEXT_H_
#define SLOTMESH_ADMIN_REPOSITORY_TIME_TEXT_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "absl/time/time.h"

namespace slotmesh::backup {

// Such as "90s", "1h30m", "7d" or "10 minutes". A month has 31 days, and a year 366.
absl::StatusOr<absl::Duration> ParseDurationText(std::string_view text);

// Such as "6 minutes", in the largest unit up to days that divides `seconds`.
std::string DurationText(int64_t seconds);

// Unix milliseconds of an RFC 3339 time, a Unix time in seconds, the output of `date -u`, or a
// duration without months and years that is followed by "ago".
absl::StatusOr<int64_t> ParseMoment(std::string_view text, absl::Time now);

// RFC 3339 in UTC, with milliseconds.
std::string MomentText(int64_t unix_ms);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_REPOSITORY_TIME_TEXT_H_
