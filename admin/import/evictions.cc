#include "admin/import/evictions.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "admin/view/info_fields.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {

std::map<std::string, uint64_t> CountEvictions(absl::Span<const HostPort> servers,
                                               const OpenConnection& open, int database) {
  std::map<std::string, uint64_t> evicted;
  for (const HostPort& server : servers) {
    absl::StatusOr<RespClient> client = open(server);
    if (!client.ok() || (database != 0 && !client->Ask({"SELECT", absl::StrCat(database)}).ok()))
      continue;
    const absl::StatusOr<node::ReplyValue> info = client->Ask({"INFO", "stats"});
    if (info.ok() && !info->is_error())
      evicted[ToText(server)] = InfoNumber(ParseInfoFields(info->text), "evicted_keys");
  }
  return evicted;
}

uint64_t EvictionWatch::Poll(const CopySide& destination, const std::set<int>& databases) {
  const bool whole = destination.kind() == CopySide::Kind::kWholeDatabases;
  uint64_t most = 0;  // A sum would count the owner of two databases twice.
  // Only a single port has different counters for different databases.
  for (const int database : whole ? databases : std::set<int>{0}) {
    Counters& counters = by_database_[database];
    for (const auto& [server, count] :
         CountEvictions(destination.Primaries(), destination.open(), database)) {
      // A server's first reading is its baseline.
      uint64_t& last = counters.last.try_emplace(server, count).first->second;
      counters.evicted += count - std::min(count, last);  // A restart resets the counter.
      last = count;
    }
    most = std::max(most, counters.evicted);
  }
  return most;
}

std::string DescribeEvictions(uint64_t evicted) {
  return absl::StrCat("the destination has reached its memory limit, and evicted ",
                      Counted(evicted, "key"),
                      ". Copied keys may be among them. Raise its maxmemory, and copy again");
}

}  // namespace slotmesh::admin
