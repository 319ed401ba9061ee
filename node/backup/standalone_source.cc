#include "node/backup/standalone_source.h"

#include "node/engine/access_control.h"

namespace slotmesh::node {

std::optional<backup::ShardState> StandaloneSource::Describe() const {
  return backup::ShardState{.shard = backup::kStandaloneShard,
                            .slots = slots::SlotSet::All(),
                            .assigned = slots::SlotSet::All(),
                            .shards = {backup::kStandaloneShard},
                            .ordinary_databases = engine_.keyspace.database_count()};
}

backup::Layout StandaloneSource::LayoutFor(const Client& /*client*/) const {
  return {.shards = {{.id = backup::kStandaloneShard, .slots = slots::SlotSet::All()}}};
}

backup::ClusterRecord StandaloneSource::Record() const {
  backup::ClusterRecord record;
  for (const auto& [name, user] : engine_.access.users().all()) {
    const bool stock = name == kDefaultUserName && user->unrestricted() && user->enabled() &&
                       user->needs_no_password();
    if (!stock) record.users[name] = user->Describe();
  }
  return record;
}

}  // namespace slotmesh::node
