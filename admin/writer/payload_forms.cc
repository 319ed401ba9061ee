#include "admin/writer/payload_forms.h"

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "node/codec/dump.h"
#include "node/codec/rdb_reader.h"
#include "node/codec/rdb_writer.h"

namespace slotmesh::admin {

void RelabelNewerPayload(std::string* payload) {
  if (payload->size() < node::kDumpFooterSize) return;
  // The checksum is verified only for a newer version, so that other payloads are not read twice.
  const std::string_view footer(payload->end() - node::kDumpFooterSize, payload->end());
  if (node::CanReadRdbVersion(static_cast<uint8_t>(footer[0])) && footer[1] == 0) return;
  uint16_t version = 0;
  if (!node::OpenSealed(*payload, &version, /*any_version=*/true).ok()) return;
  payload->resize(payload->size() - node::kDumpFooterSize);
  const bool of_valkey = version >= node::kRdbFirstOfValkey;
  node::SealDump(payload, of_valkey ? node::kRdbNewestOfValkey : node::kRdbNewestOfRedis);
}

bool RewriteHashForRedis(std::string* payload) {
  constexpr uint16_t kVersionOfRedis74 = 12;
  const absl::StatusOr<node::DumpedValue> value = node::OpenDump(*payload);
  if (!value.ok() || value->type != node::RdbType::kHash2 || !value->metadata.empty()) return false;
  struct Field {
    std::string_view encoded;  // Its name and its value.
    int64_t expiry = node::kRdbNoExpiry;
  };
  std::vector<Field> fields;
  node::RdbReader reader(value->body);
  uint64_t count = 0;
  if (!reader.Length(&count)) return false;
  int64_t first = INT64_MAX;
  std::string scratch;
  while (fields.size() < count) {
    const size_t begin = reader.position();
    std::string_view unused;
    if (!reader.String(&unused, &scratch) || !reader.String(&unused, &scratch)) return false;
    Field& field = fields.emplace_back(Field{value->body.substr(begin, reader.position() - begin)});
    if (!reader.Millis(&field.expiry)) return false;
    if (field.expiry >= 0) first = std::min(first, field.expiry);
  }
  if (first == INT64_MAX) return false;
  std::string rewritten;
  node::RdbWriter writer(&rewritten);
  writer.Type(node::RdbType::kHashExpiries);
  writer.Millis(first);
  writer.Length(count);
  for (const Field& field : fields) {
    writer.Length(field.expiry < 0 ? 0 : static_cast<uint64_t>(field.expiry - first) + 1);
    writer.Raw(field.encoded);
  }
  node::SealDump(&rewritten, kVersionOfRedis74);
  *payload = std::move(rewritten);
  return true;
}

}  // namespace slotmesh::admin
