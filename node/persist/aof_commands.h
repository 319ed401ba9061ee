// The commands in the bytes of an append-only file, one after the other. The grammar is RESP's
// arrays of bulk strings, taken literally; lines between them that begin with '#' are notes, which
// Redis 7 skips: #TS:seconds, and of our own
//   #SUM:<length>:<CRC-64 in 16 hexadecimal digits>
// which sums up as many bytes before it, from the end of a command to the end of another,
//   #OFFSET:<number>
// which says that the commands before it include all writes up to that replication offset, and
//   #REPLID:<id>
// which names the history in which the following offsets count.
//
// Zeros up to the end are no bytes of a command: a file system may leave them where a power cut has
// come between the file's growing and its getting what was written.
//
// Thread-compatible. Views are into the bytes.
#ifndef SLOTMESH_NODE_PERSIST_AOF_COMMANDS_H_
#define SLOTMESH_NODE_PERSIST_AOF_COMMANDS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace slotmesh::node {

// The note that sums up `length` bytes.
std::string AofSumNote(uint64_t length, uint64_t crc);
std::string AofOffsetNote(uint64_t replication_offset);
std::string AofReplicationIdNote(std::string_view id);

class AofCommands {
 public:
  // Begins at `position`.
  AofCommands(std::string_view bytes, size_t position);

  enum class Step {
    kCommand,
    kEnd,       // All is read.
    kCutShort,  // The last command is not there in full.
    kMalformed,
    kDamaged,  // It is not what was summed up.
  };
  // Fills *words.
  Step Next(std::vector<std::string_view>* words);
  // Of a command that is cut short: how many words are not there, and where the first of them
  // begins.
  struct Missing {
    size_t position = 0;
    uint64_t words = 0;
  };
  // After kCutShort. No words if not even their number is there.
  const Missing& missing() const { return missing_; }
  // There are more bytes than when that was missing: true if Next() has something to say now, else
  // moves *missing on. Thus a command that comes in many pieces is not read from its start with
  // each.
  bool Complete(Missing* missing) const;
  // A sum stands behind the position: what is there was written in full once.
  bool HasSumBehind() const;
  // Where the next command begins; after an error, the one that has it, and of damage, where what
  // was summed up begins.
  size_t position() const { return position_; }
  // From the last offset note that Next has passed.
  std::optional<uint64_t> replication_offset() const { return replication_offset_; }
  // The history of that offset. Empty if it is unknown, or if a command follows the offset note.
  std::string_view replication_id() const { return ends_with_offset_ ? replication_id_ : ""; }
  // True once Next has passed a sum or an offset note, which only slotmesh writes.
  bool has_passed_own_note() const { return has_passed_sum_ || replication_offset_; }

 private:
  void ReadPosition(std::string_view note);
  // A line's number behind `mark`, and the line's end.
  Step Number(char mark, size_t* at, uint64_t* number) const;
  // The bulk string at *at, which moves behind it if it is there.
  Step Word(size_t* at, std::string_view* word) const;
  Step SkipNotes();
  // False if the sum in the note, which begins at `at`, is not that of the bytes.
  bool CheckSum(std::string_view note, size_t at);

  const std::string_view bytes_;  // Without zeros at the end.
  const bool zeros_behind_;
  size_t position_;
  Missing missing_;
  std::optional<uint64_t> replication_offset_;
  std::string_view replication_id_;
  bool ends_with_offset_ = false;
  bool has_passed_sum_ = false;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PERSIST_AOF_COMMANDS_H_
