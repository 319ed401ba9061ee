#include "node/acl/database_spec.h"

#include "node/resp/numbers.h"
#include "slots/base/strings.h"

namespace slotmesh::node {

std::optional<int> DatabaseSpec::NamedBy(Args args, size_t word, int count) const {
  if (first == 0 || word < first) return std::nullopt;
  if (!keyword.empty() && !EqualsIgnoreCase(args[word - 1], keyword)) return std::nullopt;
  const std::optional<int64_t> index = ParseInt64(args[word]);
  if (!index.has_value() || *index < 0 || *index >= count) return std::nullopt;
  return static_cast<int>(*index);
}

}  // namespace slotmesh::node
