#include "node/dispatch/module_hint.h"

#include "absl/strings/match.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

struct KnownModule {
  std::string_view sample;  // One of its commands. The others have the same prefix, up to the dot.
  std::string_view providers;
};

constexpr KnownModule kKnownModules[] = {
    {"json.get", "valkey-json or RedisJSON"},
    {"ft.search", "valkey-search or RediSearch"},
    {"bf.add", "valkey-bloom or RedisBloom"},
    {"cf.add", "RedisBloom"},
    {"cms.query", "RedisBloom"},
    {"tdigest.add", "RedisBloom"},
    {"topk.add", "RedisBloom"},
    {"ts.add", "RedisTimeSeries"},
    {"graph.query", "FalkorDB"},
};

}  // namespace

std::string WithModuleHint(std::string_view error, std::string_view command,
                           const Registry& registry) {
  for (const KnownModule& module : kKnownModules) {
    const std::string_view prefix = module.sample.substr(0, module.sample.find('.') + 1);
    if (!absl::StartsWithIgnoreCase(ToAbsl(command), ToAbsl(prefix))) continue;
    if (registry.FindOriginal(module.sample) != nullptr) break;
    return StrCat(error, error.ends_with(' ') ? "" : " ", "(this command needs the module ",
                  module.providers, ", which is not loaded)");
  }
  return std::string(error);
}

}  // namespace slotmesh::node
