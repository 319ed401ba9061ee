// The stored format of a sketch or a time series, and the writing of it in parts.
//
// A format divides a value into numbered records. A record has a few small items, and may end with
// one string of any size. A part ends between records or inside such a string. Thread-compatible.
#ifndef SLOTMESH_NODE_RECORDS_RECORD_FORMAT_H_
#define SLOTMESH_NODE_RECORDS_RECORD_FORMAT_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

#include "node/codec/module_items.h"
#include "node/types/value_loader.h"

namespace slotmesh::node {

class RecordWriter : public ItemWriter {
 public:
  RecordWriter(RdbWriter& writer, std::string_view* pending)
      : ItemWriter(writer), output_(writer), pending_(*pending) {}

  // Ends the record with a string. Its bytes must belong to the value, as later parts read them.
  void FinalString(std::string_view bytes);
  // Continues the string that BeginBytes has begun, also in an earlier record.
  void ContinueBytes(std::string_view bytes) { output_.Raw(bytes); }
  // The key of the value. Empty if the writer does not know it.
  std::string_view key() const { return output_.place().key; }

 private:
  RdbWriter& output_;
  std::string_view& pending_;
};

struct RecordFormat {
  std::string_view name;
  int version;
  // Returns false, and writes nothing, if `index` is that behind the last record.
  bool (*write_record)(const Object& value, uint64_t index, RecordWriter& out);
  std::unique_ptr<ValueLoader> (*new_loader)();

  // Like ValueType::SerialisePart, but without the type id.
  bool WritePart(const Object& value, SerialPlace* place, size_t bytes, RdbWriter& writer) const;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_RECORDS_RECORD_FORMAT_H_
