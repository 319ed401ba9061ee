#include "node/acl/database_rules.h"

#include <charconv>
#include <iterator>
#include <utility>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "node/acl/texts.h"
#include "slots/base/strings.h"

namespace slotmesh::node {

void AclDatabaseRules::Reset(bool all) {
  all_ = all;
  allowed_.clear();
}

absl::Status AclDatabaseRules::AllowOnly(std::string_view list) {
  std::set<int> allowed;
  for (absl::string_view number : absl::StrSplit(ToAbsl(list), ',')) {
    absl::ConsumePrefix(&number, "+");
    int index = 0;
    const auto [end, error] = std::from_chars(number.begin(), number.end(), index);
    if (number.empty() || end != number.end()) return absl::InvalidArgumentError(kAclSyntax);
    if (error != std::errc() || index < 0) return absl::InvalidArgumentError(kAclDatabaseRange);
    allowed.insert(index);
  }
  all_ = false;
  allowed_ = std::move(allowed);
  return absl::OkStatus();
}

AclVerdict AclDatabaseRules::Check(const AclRequest& request) const {
  if (all_) return {};
  const DatabaseSpec& spec = request.command().databases;
  const int count = request.any_database_number() ? INT32_MAX : environment_->databases;
  if (spec.all) {
    const bool has_all = std::distance(allowed_.begin(), allowed_.lower_bound(count)) == count;
    return has_all ? AclVerdict{} : AclVerdict{AclDenial::kDatabase, 0};
  }
  for (size_t word = spec.first; spec.first != 0 && word < request.args().size(); ++word) {
    const std::optional<int> named = spec.NamedBy(request.args(), word, count);
    if (named.has_value() && !allowed_.contains(*named)) return {AclDenial::kDatabase, word};
  }
  if (request.command().uses_selected_database && !allowed_.contains(request.database())) {
    return {AclDenial::kDatabase, 0};
  }
  return {};
}

std::string AclDatabaseRules::Describe() const {
  if (all_) return "alldbs";
  return allowed_.empty() ? "" : StrCat("db=", absl::StrJoin(allowed_, ","));
}

}  // namespace slotmesh::node
