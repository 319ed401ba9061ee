// The items of a value in a module's format (RdbType::kModule2). Each item follows its opcode.
//
// Thread-compatible. The classes borrow their reader or writer.
#ifndef SLOTMESH_NODE_CODEC_MODULE_ITEMS_H_
#define SLOTMESH_NODE_CODEC_MODULE_ITEMS_H_

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "node/codec/rdb_reader.h"
#include "node/codec/rdb_writer.h"

namespace slotmesh::node {

// On disk: never renumber.
enum class ModuleItem : uint8_t {
  kEnd = 0,
  kSigned = 1,    // Written only for members older than kModuleValuesProtocol.
  kUnsigned = 2,  // Signed numbers too, as Redis and Valkey write them.
  kFloat = 3,
  kDouble = 4,
  kString = 5,
};

class ItemWriter {
 public:
  explicit ItemWriter(RdbWriter& writer) : writer_(writer) {}

  void Unsigned(uint64_t value) {
    Begin(ModuleItem::kUnsigned);
    writer_.Length(value);
  }
  void Double(double value) {
    Begin(ModuleItem::kDouble);
    writer_.BinaryDouble(value);
  }
  // A string that the writer may compress.
  void Text(std::string_view text) {
    Begin(ModuleItem::kString);
    writer_.String(text);
  }
  // A string that is not worth compressing.
  void Bytes(std::string_view bytes) {
    BeginBytes(bytes.size());
    writer_.Raw(bytes);
  }
  // Begins a string whose `size` bytes the caller passes to RdbWriter::Raw, in any pieces.
  void BeginBytes(uint64_t size) {
    Begin(ModuleItem::kString);
    writer_.Length(size);
  }
  void End() { Begin(ModuleItem::kEnd); }

 private:
  void Begin(ModuleItem item) { writer_.Length(static_cast<uint64_t>(item)); }

  RdbWriter& writer_;
};

// Each method returns false, with the reader failed, if the next item is of another kind.
class ItemReader {
 public:
  explicit ItemReader(RdbReader& reader) : reader_(reader) {}

  bool Unsigned(uint64_t* value) { return Expect(ModuleItem::kUnsigned) && reader_.Length(value); }
  bool Double(double* value) { return Expect(ModuleItem::kDouble) && reader_.BinaryDouble(value); }
  bool String(std::string_view* text, std::string* scratch) {
    return Expect(ModuleItem::kString) && reader_.String(text, scratch);
  }
  // Reads as much of a string as this part has. *missing counts the bytes that later parts must
  // bring. The call begins a new string if it is 0.
  bool StringPiece(std::string_view* piece, std::string* scratch, uint64_t* missing) {
    if (*missing == 0) {
      if (!Expect(ModuleItem::kString)) return false;
      RdbReader plain = reader_;
      if (!plain.Length(missing)) {
        *missing = 0;
        return reader_.String(piece, scratch);
      }
      reader_ = plain;
    }
    const uint64_t present = std::min<uint64_t>(*missing, reader_.remaining());
    *missing -= present;
    return reader_.Raw(present, piece);
  }
  bool End() { return Expect(ModuleItem::kEnd); }

 private:
  bool Expect(ModuleItem item) {
    uint64_t opcode = 0;
    return reader_.Length(&opcode) &&
           (opcode == static_cast<uint64_t>(item) || reader_.Fail("another kind of item"));
  }

  RdbReader& reader_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CODEC_MODULE_ITEMS_H_
