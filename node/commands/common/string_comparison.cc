#include "node/commands/common/string_comparison.h"

#include "absl/strings/str_cat.h"
#include "node/data/hash.h"
#include "slots/base/strings.h"

namespace slotmesh::node {

std::string StringDigest(std::string_view text) {
  return absl::StrCat(absl::Hex(HashBytes(text, /*seed=*/0), absl::kZeroPad16));
}

bool StringComparison::Holds(std::string_view text) const {
  const bool by_value = kind == Kind::kEqual || kind == Kind::kNotEqual;
  const bool equal = by_value ? text == word : EqualsIgnoreCase(StringDigest(text), word);
  return equal == wants_equal();
}

StringComparison::Kind StringComparison::KindOf(std::string_view word) {
  if (EqualsIgnoreCase(word, "IFEQ")) return Kind::kEqual;
  if (EqualsIgnoreCase(word, "IFNE")) return Kind::kNotEqual;
  if (EqualsIgnoreCase(word, "IFDEQ")) return Kind::kDigestEqual;
  if (EqualsIgnoreCase(word, "IFDNE")) return Kind::kDigestNotEqual;
  return Kind::kNone;
}

}  // namespace slotmesh::node
