#include "node/records/record_format.h"

#include <algorithm>
#include <cstddef>
#include <string_view>

namespace slotmesh::node {

void RecordWriter::FinalString(std::string_view bytes) {
  // A compressed string cannot be divided between parts.
  constexpr size_t kCompressedBytesMax = 16 << 10;
  if (bytes.size() <= kCompressedBytesMax) return Text(bytes);
  BeginBytes(bytes.size());
  pending_ = bytes;
}

bool RecordFormat::WritePart(const Object& value, SerialPlace* place, size_t bytes,
                             RdbWriter& writer) const {
  std::string_view pending(static_cast<const char*>(place->at), place->further[0]);
  RecordWriter out(writer, &pending);
  const size_t begin = writer.size();
  bytes = std::max<size_t>(bytes, 1);
  for (size_t written = 0; written < bytes; written = writer.size() - begin) {
    if (!pending.empty()) {
      const std::string_view piece = pending.substr(0, bytes - written);
      writer.Raw(piece);
      pending.remove_prefix(piece.size());
    } else if (!write_record(value, place->next++, out)) {
      out.End();
      return true;
    }
  }
  place->at = pending.data();
  place->further[0] = pending.size();
  return false;
}

}  // namespace slotmesh::node
