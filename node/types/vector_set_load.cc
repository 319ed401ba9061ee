// Vector sets out of files and payloads, which nobody has checked; vector_set_type.h has the form.
#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "node/codec/module_items.h"
#include "node/types/vector_set.h"
#include "node/types/vector_set_type.h"

namespace slotmesh::node {

class VectorSetLoader {
 public:
  explicit VectorSetLoader(RdbReader& reader) : reader_(reader) {}
  ~VectorSetLoader() {
    for (VectorNode* node : nodes_) VectorNode::Free(node);
  }

  // Null with the reader failed.
  Object* Load() {
    if (!ReadHead()) return nullptr;
    for (uint64_t i = 0; i < elements_; ++i) {
      if (!ReadNode()) return nullptr;
    }
    if (!items_.End() || !ResolveLinks()) return nullptr;
    if (nodes_.empty()) {
      reader_.FailEmpty("a vector set without elements");
      return nullptr;
    }
    auto set = std::make_unique<VectorSet>(shape_, reduced_from_);
    if (set->Adopt(&nodes_)) return set.release();
    reader_.Fail("a vector set with a name twice or links that do not fit");
    return nullptr;
  }

 private:
  // Memory that nodes may take: room for links counts though there are none, so a short payload
  // could ask for a lot.
  static constexpr uint64_t kBytesFree = uint64_t{1} << 26;
  static constexpr uint64_t kBytesPerByte = 256;
  // 1 and what rounding adds. Longer vectors would give distances that are no numbers.
  static constexpr float kLengthMax = 1.01f;

  bool ReadHead() {
    uint64_t dimensions;
    uint64_t form;
    uint64_t parts;
    if (!items_.Unsigned(&dimensions) || !items_.Unsigned(&elements_) || !items_.Unsigned(&form) ||
        !items_.Unsigned(&parts)) {
      return false;
    }
    const uint64_t links = form >> 8;
    form &= 0xff;
    if (dimensions == 0 || dimensions > VectorShape::kDimensionsMax ||
        links > VectorShape::kLinksMax || links < VectorShape::kLinksMin ||
        form > static_cast<uint64_t>(VectorForm::kBit)) {
      return reader_.Fail("a vector set of a shape that there is not");
    }
    if (parts > (kHasReduction | kHasAttributes)) return reader_.Fail("an unknown part");
    shape_ = {.dimensions = static_cast<uint32_t>(dimensions),
              .form = static_cast<VectorForm>(form),
              .links = static_cast<uint16_t>(links)};
    has_attributes_ = (parts & kHasAttributes) != 0;
    return (parts & kHasReduction) == 0 || ReadReduction();
  }

  // There is but one matrix for each size.
  bool ReadReduction() {
    uint64_t from;
    std::string scratch;
    std::string_view matrix;
    if (!items_.Unsigned(&from) || !items_.String(&matrix, &scratch)) return false;
    if (from < shape_.dimensions || from > VectorShape::kDimensionsMax ||
        matrix.size() != from * shape_.dimensions * sizeof(float)) {
      return reader_.Fail("a reduction that does not fit the vectors");
    }
    reduced_from_ = static_cast<uint32_t>(from);
    size_t at = 0;
    for (uint32_t row = 0; row < shape_.dimensions; ++row) {
      for (uint32_t column = 0; column < reduced_from_; ++column, at += sizeof(float)) {
        float number;
        std::memcpy(&number, matrix.data() + at, sizeof(number));
        if (std::signbit(number) != IsNegativeInReduction(row, column)) {
          return reader_.Fail("a reduction by another matrix");
        }
      }
    }
    return true;
  }

  bool ReadNode() {
    std::string scratch[3];
    std::string_view name;
    std::string_view attributes;
    std::string_view vector;
    if (!items_.String(&name, &scratch[0])) return false;
    if (has_attributes_ && !items_.String(&attributes, &scratch[1])) return false;
    if (!items_.String(&vector, &scratch[2])) return false;
    if (vector.size() != shape_.plain_bytes()) return reader_.Fail("a vector of another size");
    uint64_t numbers;
    uint64_t number;
    uint64_t level;
    if (!items_.Unsigned(&numbers) || !items_.Unsigned(&number) || !items_.Unsigned(&level))
      return false;
    if (level >> kNodeVersionShift != kNodeVersion) return reader_.Fail("an unknown version");
    level &= (uint64_t{1} << kNodeVersionShift) - 1;
    if (level > VectorShape::kLevelMax) return reader_.Fail("a level that is too high");
    const size_t links_begin = links_.size();
    if (!ReadLinks(static_cast<int>(level))) return false;
    uint64_t sizes;
    if (!items_.Unsigned(&sizes)) return false;
    if (!places_.emplace(number, nodes_.size()).second) return reader_.Fail("a number twice");
    const size_t read = 3 * (level + 2) + (links_.size() - links_begin) - (level + 1);
    if (numbers != read) return reader_.Fail("another number of numbers");
    return AddNode(name, attributes, vector, static_cast<int>(level), sizes);
  }

  // Appends to links_, for each level: how many, and the numbers that the file gives them.
  bool ReadLinks(int level_max) {
    for (int level = 0; level <= level_max; ++level) {
      uint64_t count;
      uint64_t room;
      uint64_t farthest;
      if (!items_.Unsigned(&count) || !items_.Unsigned(&room)) return false;
      if (count > shape_.room(level)) return reader_.Fail("more links than there is room for");
      links_.push_back(count);
      for (uint64_t i = 0; i < count; ++i) {
        if (!items_.Unsigned(&links_.emplace_back())) return false;
      }
      if (!items_.Unsigned(&farthest)) return false;
    }
    return true;
  }

  bool AddNode(std::string_view name, std::string_view attributes, std::string_view vector,
               int level, uint64_t sizes) {
    std::string blocks(vector);
    blocks.resize(shape_.vector_bytes());
    const auto norm = std::bit_cast<float>(static_cast<uint32_t>(sizes));
    auto scale = std::bit_cast<float>(static_cast<uint32_t>(sizes >> 32));
    if (shape_.form != VectorForm::kInt8) scale = 0;  // Nobody has set it.
    if (!HasGoodNumbers(blocks) || !std::isfinite(norm) || norm < 0 ||
        !(scale >= 0 && scale <= kLengthMax)) {
      return reader_.Fail("a vector that is none, or not of length 1");
    }
    VectorNode* const node = VectorNode::New(shape_, {blocks.data(), norm, scale}, level, name);
    nodes_.push_back(node);
    if (!attributes.empty()) node->set_attributes(attributes);
    bytes_ += node->MemoryUsage(shape_);
    if (bytes_ > kBytesFree + reader_.position() * kBytesPerByte) {
      return reader_.Fail("far more room for links than links");
    }
    return true;
  }

  bool HasGoodNumbers(std::string_view vector) const {
    if (shape_.form == VectorForm::kBit) {
      // Behind the last dimension there is nothing.
      for (size_t bit = shape_.dimensions; bit < shape_.plain_bytes() * 8; ++bit) {
        if ((vector[bit / 8] >> (bit % 8) & 1) != 0) return false;
      }
    }
    if (shape_.form != VectorForm::kFloat) return true;
    float squares = 0;
    for (size_t at = 0; at < shape_.plain_bytes(); at += sizeof(float)) {
      float number;
      std::memcpy(&number, vector.data() + at, sizeof(number));
      squares += number * number;
    }
    return squares <= kLengthMax;  // Not so if one is no number.
  }

  // From the file's numbers to places.
  bool ResolveLinks() {
    const uint64_t* link = links_.data();
    for (VectorNode* const node : nodes_) {
      for (int level = 0; level <= node->level(); ++level) {
        for (uint64_t left = *link++; left > 0; --left) {
          const auto place = places_.find(*link++);
          if (place == places_.end()) return reader_.Fail("a link to nothing");
          node->AddLink(shape_, level, place->second);
        }
      }
    }
    return true;
  }

  RdbReader& reader_;
  ItemReader items_{reader_};
  VectorShape shape_;
  uint32_t reduced_from_ = 0;
  uint64_t elements_ = 0;
  bool has_attributes_ = false;
  std::vector<VectorNode*> nodes_;
  std::vector<uint64_t> links_;
  absl::flat_hash_map<uint64_t, uint32_t> places_;  // By the numbers that the file gives nodes.
  uint64_t bytes_ = 0;
};

namespace {

class VectorSetInOnePart final : public ValueLoader {
 public:
  ~VectorSetInOnePart() override {
    if (set_ != nullptr) set_->type()->Free(set_);
  }

  bool Add(RdbReader& part) override {
    if (set_ == nullptr) set_ = VectorSetLoader(part).Load();
    return complete();
  }
  bool complete() const override { return set_ != nullptr; }
  Object* Release() override { return std::exchange(set_, nullptr); }

 private:
  Object* set_ = nullptr;
};

}  // namespace

std::unique_ptr<ValueLoader> NewVectorSetLoader() { return std::make_unique<VectorSetInOnePart>(); }

}  // namespace slotmesh::node
