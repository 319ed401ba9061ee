#include "node/cluster/link/rotated_secret.h"

#include <algorithm>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "node/cluster/link/library_digest.h"

namespace slotmesh::node {

RotatedSecret RotatedSecret::In(const SharedConfig& config) {
  const auto value_of = [&config](std::string_view name) {
    const ConfigRecord* const record = config.Find(ConfigKind::kSecret, name);
    return record == nullptr ? std::string() : record->value;
  };
  return {.current = value_of("current"),
          .next = value_of("next"),
          .previous = value_of("previous"),
          .retired = absl::StrSplit(value_of("retired"), ' ', absl::SkipEmpty())};
}

RotatedSecret RotatedSecret::For(const ConfigState& state, std::string_view configured) {
  RotatedSecret secret = In(*state.stored);
  // A node without cluster-secret has the current one in the file of the agreed secret too.
  if (configured.empty()) return state.inherited ? RotatedSecret() : secret;
  if (secret.current.empty()) return {};
  const bool known = configured == secret.current || configured == secret.other() ||
                     std::ranges::contains(secret.retired, LibraryDigestOf(configured).ToHex());
  return known ? secret : RotatedSecret();
}

void RotatedSecret::Retire(std::string_view secret) {
  // The first one stays, because it is the most likely one to be still in a node's file.
  if (retired.size() >= kRetiredMax) retired.erase(retired.begin() + 1);
  retired.push_back(LibraryDigestOf(secret).ToHex());
}

std::vector<ConfigRecord> RotatedSecret::ToRecords() const {
  return {{{ConfigKind::kSecret, "current"}, current},
          {{ConfigKind::kSecret, "next"}, next},
          {{ConfigKind::kSecret, "previous"}, previous},
          {{ConfigKind::kSecret, "retired"}, absl::StrJoin(retired, " ")}};
}

}  // namespace slotmesh::node
