// The base of the loaders of a RecordFormat. It hides from them where the parts of a value end.
//
// A loader is a chain of steps. Each step validates the fields that have been read, and then calls
// Expect or Finish. It returns false for an inconsistent value. Memory is allocated in proportion
// to the bytes that have arrived, whatever sizes the value claims. Thread-compatible.
#ifndef SLOTMESH_NODE_RECORDS_RECORD_LOADER_H_
#define SLOTMESH_NODE_RECORDS_RECORD_LOADER_H_

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "node/records/block.h"
#include "node/types/value_loader.h"

namespace slotmesh::node {

class RecordLoader : public ValueLoader {
 public:
  static constexpr uint64_t kStringBytesMax = uint64_t{16} << 30;

  ~RecordLoader() override;

  template <typename Loader>
  static std::unique_ptr<ValueLoader> New() {
    return std::make_unique<Loader>();
  }

  bool Add(RdbReader& part) final;
  bool complete() const final { return complete_; }
  Object* Release() final { return std::exchange(value_, nullptr); }

 protected:
  using Field = std::variant<uint64_t*, double*, Block*>;

  // Reads the next items into the fields, and then calls `step`. Returns true.
  template <typename Loader>
  bool Expect(std::initializer_list<Field> fields, bool (Loader::*step)()) {
    fields_ = fields;
    fields_read_ = 0;
    step_ = static_cast<bool (RecordLoader::*)()>(step);
    return true;
  }
  // Expects the end of the value. Returns false if `value` is null.
  template <typename T>
  bool Finish(std::unique_ptr<T> value) {
    value_ = value.release();
    return value_ != nullptr;
  }

 private:
  bool ReadField(RdbReader& part, Field field);
  bool ReadStringPiece(RdbReader& part, Block* block);

  std::vector<Field> fields_;
  size_t fields_read_ = 0;
  bool (RecordLoader::*step_)() = nullptr;
  uint64_t missing_bytes_ = 0;  // The rest of the current string.
  std::string staged_;          // The start of the current string, until its block is allocated.
  Object* value_ = nullptr;     // Owned.
  bool complete_ = false;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_RECORDS_RECORD_LOADER_H_
