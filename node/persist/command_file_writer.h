// A keyspace as commands that give it, for the base of an append-only file that is to be readable
// as a whole (aof-use-rdb-preamble no): SET, RPUSH, SADD, HSET, ZADD, and RESTORE for what no short
// commands give back (streams with their groups, fields that expire).
//
// What Redis 7.0 reads, but for fields that expire.
#ifndef SLOTMESH_NODE_PERSIST_COMMAND_FILE_WRITER_H_
#define SLOTMESH_NODE_PERSIST_COMMAND_FILE_WRITER_H_

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

#include "node/persist/element_commands.h"
#include "node/persist/snapshot_writer.h"
#include "node/resp/args.h"

namespace slotmesh::node {

class CommandFileWriter : public SnapshotWriter {
 public:
  // `part_bytes`: about as much as Part() writes at a time.
  explicit CommandFileWriter(size_t part_bytes) : part_bytes_(part_bytes) {}

  void Begin(const RdbNotes& notes) override;
  void Entry(int database, const node::Entry& entry) override;
  bool Part(int database, const node::Entry& entry) override;
  // Modules give their values at once.
  bool takes_parts(const node::Entry& entry) const override;
  void ForgetDatabase() override { database_ = -1; }
  void End() override {}
  void set_drain(std::function<void()> drain) override { drain_ = std::move(drain); }

 private:
  // The value that is written in parts.
  struct InParts {
    bool begun = false;
    SerialPlace place;
    // Of a payload:
    bool measured = false;
    uint64_t size = 0;
    uint64_t crc = 0;
  };

  void Command(std::initializer_list<std::string_view> words);
  void ModuleCommand(Args words);
  void WriteHead(int database);
  void WriteValue(const node::Entry& entry);
  void WriteExpiryAndMetadata(const node::Entry& entry);
  bool ValuePart(const node::Entry& entry);
  bool StringPart(const node::Entry& entry);
  bool ElementsPart(const node::Entry& entry, ElementCommand command);
  bool PayloadPart(const node::Entry& entry);
  // The next part of the value in RDB's encoding.
  bool Serialise(const node::Entry& entry, std::string* bytes);

  const size_t part_bytes_;
  int database_ = -1;  // That the entries are in.
  std::optional<InParts> part_;
  std::function<void()> drain_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PERSIST_COMMAND_FILE_WRITER_H_
