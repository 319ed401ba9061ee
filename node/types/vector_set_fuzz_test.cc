// Any bytes as the body of a vector set: a set that is sound, comes back the same after writing and
// loading and can be changed, or a Status. The corpus was written by Redis 8.8.
#include <cstddef>
#include <cstdint>
#include <memory>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#include "node/codec/rdb_writer.h"
#include "node/types/load_value.h"
#include "node/types/vector_set.h"
#include "slots/base/check.h"

namespace slotmesh::node {
namespace {

std::unique_ptr<VectorSet> Load(std::string_view body) {
  RdbReader reader(body);
  const absl::StatusOr<Object*> loaded = LoadValue(RdbType::kModule2, reader, {});
  if (!loaded.ok()) return nullptr;
  return std::unique_ptr<VectorSet>(static_cast<VectorSet*>(*loaded));
}

std::string Serialised(const VectorSet& set) {
  std::string body;
  RdbWriter writer(&body);
  set.type()->Serialise(set, writer);
  return body;
}

}  // namespace
}  // namespace slotmesh::node

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace slotmesh::node;
  const auto set = Load({reinterpret_cast<const char*>(data), size});
  if (set == nullptr) return 0;
  set->CheckInvariants();
  const std::string body = Serialised(*set);
  const auto again = Load(body);
  CHECK(again != nullptr);
  CHECK(Serialised(*again) == body);
  std::mt19937 random(1);
  const std::vector<float> vector(set->given_dimensions(), 1);
  set->Put("new", set->Encode(vector), /*effort=*/10, random);
  while (set->size() > 0) {
    CHECK(set->Remove(std::string(set->NameOf(set->graph().at(0)))));
    set->CheckInvariants();
  }
  return 0;
}
