#include "admin/import/testing/fake_source.h"

#include "slots/base/status_macros.h"

namespace slotmesh::admin {

void FakeSourceServer::Set(const std::string& name, std::string payload, int database) {
  keys[{database, name}] = std::move(payload);
  undelivered.names.push_back(name);
}

void FakeSourceServer::Delete(const std::string& name, int database) {
  keys.erase({database, name});
  undelivered.names.push_back(name);
}

void FakeSourceServer::Flush() {
  keys.clear();
  undelivered.all = true;
}

void FakeSourceServer::Disconnect() { ++generation; }

FakeSource::FakeSource(FakeSourceServer& server, absl::Time& now)
    : server_(server), now_(now), run_id_(server.run_id), generation_(server.generation) {
  server.undelivered = {};  // Tracking starts with the connection.
}

absl::Status FakeSource::CheckConnection() const {
  return broken() ? absl::UnavailableError("connection reset") : absl::OkStatus();
}

absl::StatusOr<std::vector<int>> FakeSource::Databases() {
  RETURN_IF_ERROR(CheckConnection());
  std::set<int> databases;
  for (const auto& [key, payload] : server_.keys) databases.insert(key.first);
  return std::vector<int>(databases.begin(), databases.end());
}

absl::StatusOr<uint64_t> FakeSource::CountKeys() {
  RETURN_IF_ERROR(CheckConnection());
  return server_.keys.size();
}

absl::StatusOr<CopySource::RemovalCounts> FakeSource::CountRemovals() {
  RETURN_IF_ERROR(CheckConnection());
  return server_.removals;
}

absl::StatusOr<bool> FakeSource::IsReplica() {
  RETURN_IF_ERROR(CheckConnection());
  return server_.is_replica;
}

absl::StatusOr<OwnerProcess> FakeSource::Owner() {
  RETURN_IF_ERROR(CheckConnection());
  return OwnerProcess(server_.owner_info);
}

// The cursor is the next name. REQUIRES: no key has the name "0".
absl::StatusOr<std::vector<std::string>> FakeSource::Scan(int database, std::string* cursor) {
  RETURN_IF_ERROR(CheckConnection());
  std::vector<std::string> page;
  auto next = server_.keys.lower_bound({database, *cursor == "0" ? "" : *cursor});
  *cursor = "0";
  for (; next != server_.keys.end() && next->first.first == database; ++next) {
    if (page.size() == FakeSourceServer::kScanPageKeys) {
      *cursor = next->first.second;
      break;
    }
    page.push_back(next->first.second);
  }
  return page;
}

absl::StatusOr<CopySource::DumpResult> FakeSource::Dump(int database,
                                                        absl::Span<const std::string> keys,
                                                        bool asking) {
  RETURN_IF_ERROR(CheckConnection());
  RETURN_IF_ERROR(server_.dump_error);
  DumpResult result;
  for (const std::string& name : keys) {
    const auto redirect = server_.redirects.find(name);
    if (redirect != server_.redirects.end() && !(asking && server_.importing.contains(name))) {
      const std::optional<HostPort>& target = redirect->second;
      result.redirects.push_back({name, target, target.has_value() ? "MOVED" : "TRYAGAIN"});
      continue;
    }
    const auto key = server_.keys.find({database, name});
    result.states.push_back({database, name, key == server_.keys.end() ? "" : key->second});
  }
  if (const auto event = std::exchange(server_.during_dump, nullptr)) event();
  return result;
}

absl::StatusOr<CopySource::DumpResult> FakeSource::DumpWithCommands(
    int database, absl::Span<const std::string> keys, bool asking) {
  ASSIGN_OR_RETURN(DumpResult result, Dump(database, keys, asking));
  for (KeyState& state : result.states) state.payload.insert(0, "rebuilt ");
  return result;
}

absl::StatusOr<KeyChanges> FakeSource::Changed(absl::Duration wait) {
  RETURN_IF_ERROR(CheckConnection());
  if (server_.undelivered.names.empty() && !server_.undelivered.all) now_ += wait;
  return std::exchange(server_.undelivered, {});
}

}  // namespace slotmesh::admin
