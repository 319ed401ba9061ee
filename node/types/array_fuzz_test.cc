// Any body of an array: refused, or a sound array that can be read, changed and written.
#include <memory>
#include <string>

#include "node/codec/rdb_writer.h"
#include "node/types/array.h"
#include "slots/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace slotmesh::node;
  RdbReader reader({reinterpret_cast<const char*>(data), size});
  const absl::StatusOr<Object*> loaded = LoadArray(reader);
  if (!loaded.ok()) return 0;
  const std::unique_ptr<Array> array(static_cast<Array*>(*loaded));
  array->CheckInvariants();
  uint64_t elements = 0;
  array->Walk(Array::kIndexMax, 0, [&](uint64_t, std::string_view) {
    ++elements;
    return true;
  });
  CHECK_EQ(elements, array->count());
  std::string written;
  RdbWriter writer(&written);
  ArrayType().Serialise(*array, writer);
  array->InsertIntoRing(size, {"one", "and another"});
  array->CheckInvariants();
  return 0;
}
