// Any bytes as a stored sketch, as a header and a chunk of LOADCHUNK, and as the argument of
// BF.LOAD. A sketch that is accepted must work, and must load again. slotmesh wrote the corpus.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "node/sketches/bloom_format.h"
#include "node/sketches/cuckoo_format.h"
#include "node/sketches/testing/sketch_helpers.h"
#include "node/sketches/valkey_bloom_format.h"
#include "slots/base/check.h"

namespace slotmesh::node {
namespace {

void CheckAccepted(Object& sketch) {
  const AnySketch replica = LoadSketch({StoredSketch(sketch)});
  CHECK(replica != nullptr);
  ExerciseSketch(sketch, 1, 12);
  ExerciseSketch(*replica, 1, 12);
  CHECK_EQ(StoredSketch(sketch), StoredSketch(*replica));
  CHECK(LoadSketch({StoredSketch(sketch)}) != nullptr);
}

void CheckChunks(auto from_header, std::string_view bytes) {
  const auto filter = from_header(bytes, [](uint64_t size) { return size <= 1 << 16; });
  if (!filter.ok()) return;
  for (size_t offset = 0; offset < bytes.size(); ++offset) {
    const std::string_view chunk = bytes.substr(offset, 5);
    if ((*filter)->WriteChunk(offset, chunk) != ChunkFit::kFits) continue;
    CHECK((*filter)->ReadChunk(offset).starts_with(chunk));
  }
  CheckAccepted(**filter);
}

}  // namespace
}  // namespace slotmesh::node

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace slotmesh::node;
  const std::string bytes(reinterpret_cast<const char*>(data), size);
  if (const AnySketch sketch = LoadSketch({bytes})) CheckAccepted(*sketch);
  if (const auto filter = BloomFromValkeyDump(bytes)) CheckAccepted(*filter);
  CheckChunks(BloomFromChunkHeader, bytes);
  CheckChunks(CuckooFromChunkHeader, bytes);
  return 0;
}
