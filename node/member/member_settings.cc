#include "node/member/member_settings.h"

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "node/acl/password.h"
#include "node/cluster/shared/lockout.h"
#include "node/cluster/shared/user_record.h"
#include "slots/base/strings.h"
#include "slots/encoding.h"

namespace slotmesh::node {
namespace {

// These change what clients see, or what survives, when a replica takes over.
constexpr std::string_view kComparedDirectives[] = {
    "appendonly",
    "appendfsync",
    "save",
    "maxmemory",
    "maxmemory-policy",
    "write-safety",

    "cluster-databases",
    "cluster-node-timeout",
    "cluster-require-full-coverage",
    "notify-keyspace-events",
    "builtin-json",
    "builtin-search",
    "builtin-sketches",
    "builtin-timeseries",
};

// Never 0. The same rules may have been given in another order, so the words are sorted.
uint32_t DigestOfWords(std::string_view key, std::vector<std::string> words) {
  std::sort(words.begin(), words.end());
  const std::string hash = HashOfPassword(StrCat(key, "\n", absl::StrJoin(words, " ")));
  return static_cast<uint32_t>(slots::Checksum(hash)) | 1;
}

}  // namespace

admin::MemberSettings GatherMemberSettings(const ConfigStore& settings, const AccessControl& access,
                                           std::string_view secret) {
  admin::MemberSettings result{.has_only_shared_password = HasOnlySharedPassword(access)};
  for (const std::string_view name : kComparedDirectives) {
    result.directives.push_back({std::string(name), settings.Value(name)});
  }
  for (const auto& [name, user] : access.users().all()) {
    if (access.IsShared(name)) continue;  // The finding config-not-applied covers it.
    std::vector<std::string> rules = RulesWithoutPasswords(user->Flattened());
    const uint32_t passwords =
        secret.empty() ? 0 : DigestOfWords(StrCat(secret, "\n", name), user->password_hashes());
    result.users.push_back({name, DigestOfWords("", std::move(rules)), passwords});
  }
  return result;
}

}  // namespace slotmesh::node
