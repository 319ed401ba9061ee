// The limits of a user on each node, and the value of the directive user-limits.
//
// The value is pairs of words: a user's name, and limits such as
// cpu=20%,requests=50000,connections=200. Plain values and pure functions.
#ifndef SLOTMESH_NODE_CONFIG_USER_LIMITS_H_
#define SLOTMESH_NODE_CONFIG_USER_LIMITS_H_

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/types/span.h"

namespace slotmesh::node {

inline constexpr std::string_view kUserLimitsDirective = "user-limits";
// The protocol version (gossip/bus/frame.h) from which nodes know the directive, and from which a
// search names its user to the shards.
inline constexpr uint32_t kUserLimitsProtocol = 8;

// In each field, 0 means no limit.
struct UserLimits {
  bool operator==(const UserLimits&) const = default;
  bool any() const { return *this != UserLimits(); }
  // As the directive has them. Empty without a limit.
  std::string ToText() const;

  uint64_t cpu_micros = 0;  // Of the engine thread, in each second.
  uint64_t requests = 0;    // In each second.
  uint64_t connections = 0;
};

// By the user's name. Each entry has a limit.
using LimitsByUser = std::map<std::string, UserLimits, std::less<>>;

UserLimits LimitsOf(const LimitsByUser& all, std::string_view user);
// Changes the limits that the pairs of `words` name, and keeps the others. An error names the
// cause.
absl::StatusOr<LimitsByUser> WithLimits(LimitsByUser all, absl::Span<const std::string_view> words);
// A pair of words for each user, quoted as in a configuration file.
std::vector<std::string> LimitLines(const LimitsByUser& all);
// The value as CONFIG GET shows it.
std::string LimitsValue(const LimitsByUser& all);
// The same as WithLimits(), for a value of CONFIG GET and for one user.
absl::StatusOr<LimitsByUser> ValueWithLimits(std::string_view value, std::string_view user,
                                             std::string_view limits);
// Removes all limits of a user in the two functions above.
inline constexpr std::string_view kNoLimits = "none";
// A sentence for the operator on the limits that the user has.
std::string DescribeLimits(const LimitsByUser& all, std::string_view user);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CONFIG_USER_LIMITS_H_
