// Decides whether a key has the same value and deadline on two servers.
//
// Equal values may have different DUMP payloads, so payloads that differ are decoded and compared
// by a 64-bit digest. Unlike DEBUG DIGEST-VALUE, it covers a stream's groups and pending entries,
// and leaves out hash fields that are about to expire. It ignores times of access and of delivery,
// a stream's idempotent producers, and modules' key metadata. Pure. Holds one decoded value at a
// time.
#ifndef SLOTMESH_ADMIN_IMPORT_KEY_MATCH_H_
#define SLOTMESH_ADMIN_IMPORT_KEY_MATCH_H_

#include <cstdint>
#include <string>
#include <string_view>

namespace slotmesh::admin {

// Deadlines count as equal within this distance. A key that expires so soon may be absent.
inline constexpr int64_t kDeadlineSlackMillis = 1000;

struct KeyReading {
  std::string payload;         // Of DUMP. Empty if the key does not exist.
  int64_t deadline_ms = 0;     // By the server's clock. 0 means none.
  int64_t clock_ahead_ms = 0;  // Of the server's clock, against the tool's.
};

enum class KeyMatch : uint8_t {
  kEqual,
  kSameType,  // Two values of one module type, whose payloads differ. Only the module could tell.
  kMissing,
  kExtra,
  kOtherType,
  kOtherValue,
  kOtherDeadline,
  kOtherGroups,  // Only what tracking does not report: a stream's groups or counters.
  kRounded,      // Two JSON documents differ only in digits that a double cannot hold.
};

inline bool IsDifference(KeyMatch match) {
  return match != KeyMatch::kEqual && match != KeyMatch::kSameType;
}
// One word, such as "missing" or "deadline".
const char* KeyMatchName(KeyMatch match);

// `now_ms` is the tool's time after both readings. A payload that cannot be decoded equals only
// itself.
KeyMatch MatchKey(const KeyReading& source, const KeyReading& destination, int64_t now_ms);

bool IsStreamPayload(std::string_view payload);
// True if the payload has a form of a newer server.
bool HasUnknownForm(std::string_view payload);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_KEY_MATCH_H_
