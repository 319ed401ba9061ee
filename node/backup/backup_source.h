// The interface through which backups learn about the node's place in its cluster.
//
// Backups has an implementation for a standalone server, and node/member has one for a member.
// Engine thread only.
#ifndef SLOTMESH_NODE_BACKUP_BACKUP_SOURCE_H_
#define SLOTMESH_NODE_BACKUP_BACKUP_SOURCE_H_

#include <cstdint>
#include <optional>
#include <string>

#include "admin/repository/records.h"
#include "node/backup/recording_steps.h"
#include "node/clients/client.h"

namespace slotmesh::node {

class BackupSource {
 public:
  virtual ~BackupSource() = default;

  // In a cluster, it is absent unless this process is a primary with its data and slots are
  // assigned.
  virtual std::optional<backup::ShardState> Describe() const = 0;
  virtual uint64_t slot_changes() const = 0;  // See NodePosition::changes.
  // False while another node may have replaced this primary.
  virtual bool IsSurelyPrimary() const = 0;
  virtual BaseTaker WhoTakesBases() const = 0;
  // False while the backup of a shard is behind. Pruning could then remove the last moment that all
  // shards have.
  virtual bool AllShardsAreCurrent() const = 0;

  // The addresses are those that `client` would get in a redirect.
  virtual backup::Layout LayoutFor(const Client& client) const = 0;
  virtual backup::ClusterRecord Record() const = 0;
  // Cheap, and changes with Record(). Absent if there is no cheap way to tell.
  virtual std::optional<std::string> RecordVersion() const = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_BACKUP_BACKUP_SOURCE_H_
