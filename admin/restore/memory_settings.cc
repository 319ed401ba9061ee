#include "admin/restore/memory_settings.h"

#include <algorithm>
#include <cstdint>
#include <optional>

#include "absl/strings/str_cat.h"
#include "admin/resp/fan_out.h"
#include "admin/view/info_fields.h"
#include "node/resp/numbers.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

// OK if each primary holds at most `limit`, or at most its own limit if that is absent.
absl::Status CheckMemoryHeld(RestoreTarget& destination, std::optional<uint64_t> limit) {
  ASSIGN_OR_RETURN(const std::vector<HostPort> primaries, destination.writer().Primaries());
  for (const auto& [primary, status, info] :
       AskServers(primaries, destination.cluster().open, {"INFO", "memory"})) {
    RETURN_IF_ERROR(status);
    const InfoFields fields = ParseInfoFields(info.text);
    const uint64_t used = InfoNumber(fields, "used_memory");
    const uint64_t held = used - std::min(used, InfoNumber(fields, "mem_not_counted_for_evict"));
    const uint64_t allowed = limit.value_or(InfoNumber(fields, "maxmemory"));
    if (allowed > 0 && held > allowed)
      return absl::OutOfRangeError(absl::StrCat(ToText(primary), " holds ", held, " bytes"));
  }
  return absl::OkStatus();
}

}  // namespace

std::vector<std::string> DropEvictingSettings(RestoreTarget& destination,
                                              std::map<std::string, std::string>* settings) {
  std::vector<std::string> warnings;
  const auto keep_if_safe = [&](const std::string& name, std::optional<uint64_t> limit) {
    const absl::Status safe = limit == 0 ? absl::OkStatus() : CheckMemoryHeld(destination, limit);
    if (safe.ok()) return;
    warnings.push_back(absl::StrCat("The saved setting ", name, " ", settings->at(name),
                                    " is left out, because the restored keys may not fit: ",
                                    safe.message(), ". Set a value that suits the destination."));
    settings->erase(name);
  };
  if (settings->contains("maxmemory"))
    keep_if_safe("maxmemory", node::ParseMemory(settings->at("maxmemory")));
  if (!settings->contains("maxmemory") && settings->contains("maxmemory-policy"))
    keep_if_safe("maxmemory-policy", std::nullopt);
  return warnings;
}

}  // namespace slotmesh::admin
