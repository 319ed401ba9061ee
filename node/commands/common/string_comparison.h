// IFEQ, IFNE, IFDEQ and IFDNE as SET and DELEX take them: the string that a key holds, or its
// digest, is compared with a word of the request.
//
// Pure.
#ifndef SLOTMESH_NODE_COMMANDS_COMMON_STRING_COMPARISON_H_
#define SLOTMESH_NODE_COMMANDS_COMMON_STRING_COMPARISON_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace slotmesh::node {

// What DIGEST replies: XXH3 of 64 bits, in 16 hexadecimal digits.
inline constexpr size_t kStringDigestSize = 16;
std::string StringDigest(std::string_view text);

struct StringComparison {
  enum class Kind : uint8_t { kNone = 0, kEqual, kNotEqual, kDigestEqual, kDigestNotEqual };

  static constexpr std::string_view kBadDigest = "ERR must be exactly 16 hexadecimal characters";

  Kind kind = Kind::kNone;
  std::string_view word;

  explicit operator bool() const { return kind != Kind::kNone; }
  bool wants_equal() const { return kind == Kind::kEqual || kind == Kind::kDigestEqual; }
  // False: the word cannot be a digest, which is kBadDigest.
  bool is_valid() const {
    return kind == Kind::kNone || kind == Kind::kEqual || kind == Kind::kNotEqual ||
           word.size() == kStringDigestSize;
  }
  // REQUIRES: there is a comparison.
  bool Holds(std::string_view text) const;
  // The kind that `word` names, kNone if none.
  static Kind KindOf(std::string_view word);
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_COMMON_STRING_COMPARISON_H_
