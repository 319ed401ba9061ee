// The BackupSource of a server outside cluster mode: one shard with all hash slots.
//
// Its record has the users, but no settings, because those are in the server's own file.
#ifndef SLOTMESH_NODE_BACKUP_STANDALONE_SOURCE_H_
#define SLOTMESH_NODE_BACKUP_STANDALONE_SOURCE_H_

#include <cstdint>
#include <optional>
#include <string>

#include "node/backup/backup_source.h"
#include "node/engine/engine.h"

namespace slotmesh::node {

class StandaloneSource final : public BackupSource {
 public:
  explicit StandaloneSource(const Engine& engine) : engine_(engine) {}

  std::optional<backup::ShardState> Describe() const override;
  uint64_t slot_changes() const override { return 0; }
  bool IsSurelyPrimary() const override { return true; }
  BaseTaker WhoTakesBases() const override { return BaseTaker::kPrimary; }
  bool AllShardsAreCurrent() const override { return true; }
  backup::Layout LayoutFor(const Client& client) const override;
  backup::ClusterRecord Record() const override;
  std::optional<std::string> RecordVersion() const override { return std::nullopt; }

 private:
  const Engine& engine_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_BACKUP_STANDALONE_SOURCE_H_
