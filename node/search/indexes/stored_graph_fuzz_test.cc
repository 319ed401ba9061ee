// Any bytes as a piece of a stored graph, and as changes to a real piece that keep its checksum
// right. The index must keep all its documents, and stay usable.
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/search/indexes/graph_restorer.h"
#include "node/search/indexes/vector_search.h"
#include "slots/base/check.h"

namespace slotmesh::node::search {
namespace {

constexpr DocId kFuzzedDocs = 12;
constexpr VectorOptions kFuzzedOptions = {.algorithm = VectorOptions::Algorithm::kHnsw,
                                          .metric = VectorOptions::Metric::kL2,
                                          .dimensions = 1,
                                          .links = 4};

bool NeverOver() { return false; }

void PutAll(VectorIndex& index) {
  for (DocId doc = 0; doc < kFuzzedDocs; ++doc) index.Put(doc, {static_cast<float>(doc)}, {});
}

// Each pair of bytes changes one byte of a real piece. Further bytes are appended.
std::string MutatedPiece(std::string_view bytes, Budget& budget) {
  constexpr size_t kChangesMax = 4;
  VectorIndex index(kFuzzedOptions);
  PutAll(index);
  index.Maintain(budget);
  GraphWriter writer("");
  std::optional<std::string> piece;
  while (!piece) piece = writer.WriteNode(**index.Freeze());
  piece->resize(piece->size() - sizeof(uint32_t));
  for (size_t i = 0; i < kChangesMax && bytes.size() >= 2; ++i, bytes.remove_prefix(2))
    (*piece)[static_cast<uint8_t>(bytes[0]) % piece->size()] = static_cast<char>(bytes[1] % 16);
  *piece += bytes;
  slots::Writer checksum;
  checksum.PutFixed32(static_cast<uint32_t>(slots::Checksum(*piece)));
  return *piece + checksum.bytes();
}

void RestoreFrom(StoredGraph graph, Budget& budget) {
  VectorIndex index(kFuzzedOptions);
  {
    GraphRestorer restorer(std::make_shared<StoredGraph>(std::move(graph)),
                           [](std::string_view) {});
    restorer.Attach(index);
    CHECK(restorer.AddNodes(budget));
    PutAll(index);
    CHECK(restorer.Finish(budget));
  }
  index.CheckInvariants();
  index.Put(kFuzzedDocs, {-1}, /*previous=*/0);
  CHECK(index.Maintain(budget));
  index.CheckInvariants();
  VectorSearch search(index, {.vector = {0}, .count = kFuzzedDocs}, nullptr);
  CHECK(search.Run(budget));
  CHECK_EQ(search.hits().size(), kFuzzedDocs);
}

}  // namespace
}  // namespace slotmesh::node::search

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace slotmesh::node::search;
  Budget budget(NeverOver);
  const std::string bytes(reinterpret_cast<const char*>(data), size);
  for (StoredGraph& graph : GroupPieces({bytes, MutatedPiece(bytes, budget)}))
    RestoreFrom(std::move(graph), budget);
  return 0;
}
