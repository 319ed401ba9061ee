// The parts of an RDB file in their order. What is left out is the checksum behind the end, which
// whoever writes the bytes adds.
//
// Version 10, as Redis 7.0 writes it; fields with an expiry of their own have forms that either
// Valkey 9 or Redis 7.4 and later ones read. Strings stay uncompressed: RdbChunk notes those that
// are worth it.
#ifndef SLOTMESH_NODE_PERSIST_RDB_FILE_WRITER_H_
#define SLOTMESH_NODE_PERSIST_RDB_FILE_WRITER_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "node/codec/rdb_writer.h"
#include "node/keyspace/access_clock.h"
#include "node/persist/snapshot_writer.h"
#include "node/types/type_settings.h"

namespace slotmesh::node {

// What a file says of how its keys were used, for eviction to go on by it.
struct AccessNotes {
  enum class Kind : uint8_t { kNone, kIdle, kFrequency };
  Kind kind = Kind::kNone;
  UnixMillis now = 0;
  LfuSettings lfu;
  // By index, the whole databases whose own eviction policy overrides `kind`.
  std::map<int, Kind> kinds = {};
};

// Who is to read a file. Newer servers refuse forms in it that the other side, or a later version
// than the file's own, has come up with.
enum class RdbFileFor : uint8_t { kAnybody, kRedis, kValkey9 };

class RdbFileWriter : public SnapshotWriter {
 public:
  // `part_bytes`: about as much as Part() writes at a time. For `only` see SaveOptions.
  RdbFileWriter(const AccessNotes& access, size_t part_bytes, RdbFileFor reader,
                DatabaseNumbers only = {})
      : access_(access),
        part_bytes_(part_bytes),
        reader_(reader),
        only_(std::move(only)),
        writer_(&chunk_.bytes, &chunk_.strings) {
    writer_.set_for_redis(reader == RdbFileFor::kRedis);
  }

  void Begin(const RdbNotes& notes) override;
  void Entry(int database, const node::Entry& entry) override;
  void End() override;
  void Aux(std::string_view name, std::string_view value) override;
  void ModuleAux(ModuleValues& modules, ModuleValues::Part part) override;
  void set_drain(std::function<void()> drain) override { writer_.set_drain(std::move(drain)); }
  bool Part(int database, const node::Entry& entry) override;
  // Strings in parts stay uncompressed: their packed size would have to come first.
  bool takes_parts(const node::Entry& entry) const override {
    return entry.kind() != ValueKind::kModule;
  }
  void ForgetDatabase() override { database_ = -1; }

 private:
  void WriteAccess(int database, const node::Entry& entry);
  // All but the value.
  void WriteHead(int database, const node::Entry& entry, RdbType form);
  bool StringPart(int database, const node::Entry& entry);

  const AccessNotes access_;
  const size_t part_bytes_;
  const RdbFileFor reader_;
  const DatabaseNumbers only_;
  RdbWriter writer_;
  int database_ = -1;  // That the entries are in.
  // Of the entry that is written in parts; of a string `next` bytes are written.
  std::optional<SerialPlace> part_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PERSIST_RDB_FILE_WRITER_H_
