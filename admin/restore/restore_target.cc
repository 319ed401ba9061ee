#include "admin/restore/restore_target.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "admin/import/evictions.h"
#include "slots/database_text.h"

namespace slotmesh::admin {

absl::Status RestoreTarget::Inspect() {
  const absl::StatusOr<bool> clustered = writer_.IsClustered();
  if (!clustered.ok()) return clustered.status();
  clustered_ = *clustered;
  // A user without the right to SERVERBACKUP can still restore keys.
  absl::StatusOr<Layout> layout = finder_.Ask();
  if (absl::IsUnavailable(layout.status())) return layout.status();
  why_no_layout_ = layout.status();
  if (layout.ok()) layout_ = *std::move(layout);
  return absl::OkStatus();
}

bool RestoreTarget::HasDatabase(const slots::DatabaseName& name) const {
  return layout_.has_value() &&
         std::ranges::count(layout_->databases, name, &slots::WholeDatabase::name) > 0;
}

std::map<std::string, uint64_t> RestoreTarget::CountEvictions() {
  return admin::CountEvictions(writer_.Primaries().value_or(std::vector<HostPort>()),
                               env_.cluster.open);
}

absl::StatusOr<RespClient> RestoreTarget::OpenDatabase(const slots::DatabaseName& name) {
  const absl::StatusOr<Layout> layout = finder_.Ask();
  if (!layout.ok()) return layout.status();
  const auto database = std::ranges::find(layout->databases, name, &slots::WholeDatabase::name);
  for (const backup::ShardLayout& shard : layout->shards) {
    if (database == layout->databases.end() || !shard.slots.Contains(database->slot)) continue;
    const HostPort owner = shard.primary;
    absl::StatusOr<RespClient> client = env_.cluster.open(owner);
    if (!client.ok()) return client;
    const absl::Status selected =
        StatusOfReply(owner, client->Ask({"SERVERBACKUP", "SELECT", absl::StrCat(database->slot)}));
    if (!selected.ok()) return selected;
    return client;
  }
  return absl::UnavailableError(absl::StrCat("no shard has ", slots::Describe(name)));
}

ClusterWriter::Environment RestoreTarget::EnvironmentOf(const slots::DatabaseName& name) {
  ClusterWriter::Environment environment = env_.cluster;
  environment.open = [this, name](const HostPort&) { return OpenDatabase(name); };
  environment.name = slots::Describe(name);
  environment.one_server = true;
  return environment;
}

ClusterWriter& RestoreTarget::WriterOf(const slots::DatabaseName& name) {
  constexpr size_t kWritersMax = 64;
  auto& writers = database_writers_;
  const auto known = std::find_if(writers.rbegin(), writers.rend(),
                                  [&](const auto& one) { return one.first == name; });
  if (known != writers.rend()) {
    std::rotate(std::prev(known.base()), known.base(), writers.end());
    return *writers.back().second;
  }
  if (writers.size() == kWritersMax) writers.erase(writers.begin());
  return *writers.emplace_back(name, std::make_unique<ClusterWriter>(EnvironmentOf(name))).second;
}

absl::StatusOr<AdminClient*> RestoreTarget::Admin() {
  if (!session_.has_value()) {
    absl::StatusOr<Session> session = env_.connect();
    if (!session.ok()) return session.status();
    session_ = *std::move(session);
  }
  return session_->client.get();
}

}  // namespace slotmesh::admin
