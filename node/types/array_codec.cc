// The array as the engine sees every value: freeing, measuring, writing, loading.
//
// Its body, as Redis 8.8 writes it: the number of elements; 1 and the index that was inserted last,
// or 0; then for each element its index, how its text follows, and the text. Written are plain
// strings alone: any reader takes them, and no other form is shorter.
#include <cstdint>
#include <cstring>
#include <memory>
#include <string>
#include <utility>

#include "node/codec/rdb_writer.h"
#include "node/resp/numbers.h"
#include "node/types/array.h"
#include "node/types/array_double.h"

namespace slotmesh::node {
namespace {

enum class TextForm : uint8_t { kString = 0, kInteger = 1, kDouble = 2, kShortString = 3 };

const Array& AsArray(const Object& object) { return static_cast<const Array&>(object); }

class ArrayValueType final : public ValueType {
 public:
  ValueKind kind() const override { return ValueKind::kArray; }
  std::string_view name() const override { return "array"; }
  Encoding EncodingOf(const Object&) const override { return Encoding::kSlicedArray; }
  void Free(Object* object) const override { delete static_cast<Array*>(object); }
  size_t FreeEffort(const Object& object) const override { return AsArray(object).count(); }
  size_t MemoryUsage(const Object& object, size_t) const override {
    return AsArray(object).MemoryUsage();
  }
  Object* Copy(const Object& object) const override { return AsArray(object).Copy(); }
  Object* Relocate(Object* object, MemoryMover& mover, RelocationPlace* place,
                   const KeyPlace&) const override {
    auto* moved = mover.Move(static_cast<Array*>(object));
    place->done = moved->RelocateSome(&place->next, mover);
    return moved;
  }
  RdbType RdbTypeOf(const Object&) const override { return RdbType::kArray; }

  void Serialise(const Object& object, RdbWriter& writer) const override {
    SerialPlace place;
    (void)SerialisePart(object, &place, SIZE_MAX, writer);
  }

  bool SerialisePart(const Object& object, SerialPlace* place, size_t bytes,
                     RdbWriter& writer) const override {
    const Array& array = AsArray(object);
    const size_t begin = writer.size();
    if (!std::exchange(place->begun, true)) {
      writer.Length(array.count());
      writer.Length(array.next() == 0 ? 0 : 1);
      if (array.next() != 0) writer.Length(array.next() - 1);
    }
    bool whole = true;
    array.Walk(place->next, Array::kIndexMax, [&](uint64_t index, std::string_view text) {
      whole = writer.size() - begin < bytes;
      if (!whole) return false;
      writer.Length(index);
      writer.Byte(static_cast<uint8_t>(TextForm::kString));
      writer.String(text);
      place->next = index + 1;
      return true;
    });
    return whole;
  }

  void Digest(const Object& object, DigestSink& sink) const override {
    const Array& array = AsArray(object);
    char digits[kInt64TextMax];
    sink.Ordered({digits, FormatUint64(array.next(), digits)});
    array.Walk(0, Array::kIndexMax, [&](uint64_t index, std::string_view text) {
      sink.Unordered({{digits, FormatUint64(index, digits)}, text});
      return true;
    });
  }
};

class ArrayLoader final : public ValueLoader {
 public:
  bool Add(RdbReader& part) override {
    if (array_ == nullptr && !Begin(part)) return false;
    for (; left_ > 0 && !part.at_end(); --left_) {
      if (!AddElement(part)) return false;
    }
    return left_ > 0 || !array_->empty() || part.FailEmpty("an empty array");
  }
  bool complete() const override { return array_ != nullptr && left_ == 0; }
  Object* Release() override { return array_.release(); }

 private:
  bool Begin(RdbReader& part) {
    uint64_t has_cursor;
    uint64_t inserted;
    if (!part.Length(&left_) || !part.Length(&has_cursor)) return false;
    array_ = std::make_unique<Array>();
    if (has_cursor == 0) return true;
    if (has_cursor != 1) return part.Fail("an array with more than one cursor");
    if (!ReadIndex(part, &inserted)) return false;
    array_->Seek(inserted + 1);
    return true;
  }

  bool AddElement(RdbReader& part) {
    uint64_t index;
    uint8_t form;
    std::string_view text;
    if (!ReadIndex(part, &index) || !part.Byte(&form)) return false;
    if (!ReadText(part, static_cast<TextForm>(form), &text)) return false;
    array_->Set(index, text);
    return true;
  }

  static bool ReadIndex(RdbReader& part, uint64_t* index) {
    if (!part.Length(index)) return false;
    return *index <= Array::kIndexMax || part.Fail("an array's index is too great");
  }

  bool ReadText(RdbReader& part, TextForm form, std::string_view* text) {
    std::string_view bytes;
    int64_t integer;
    double number;
    switch (form) {
      case TextForm::kString:
      case TextForm::kShortString:
        return part.String(text, &scratch_);
      case TextForm::kInteger:
        if (!part.Raw(sizeof(integer), &bytes)) return false;
        std::memcpy(&integer, bytes.data(), sizeof(integer));
        scratch_ = std::to_string(integer);
        *text = scratch_;
        return true;
      case TextForm::kDouble:
        if (!part.BinaryDouble(&number)) return false;
        scratch_ = ArrayDoubleText(number);
        *text = scratch_;
        return true;
    }
    return part.Fail("an array's element of no known kind");
  }

  std::unique_ptr<Array> array_;
  uint64_t left_ = 0;
  std::string scratch_;
};

}  // namespace

const ValueType& ArrayType() {
  static const ArrayValueType type;
  return type;
}

std::unique_ptr<ValueLoader> NewArrayLoader() { return std::make_unique<ArrayLoader>(); }

absl::StatusOr<Object*> LoadArray(RdbReader& reader) {
  ArrayLoader loader;
  return LoadWhole(loader, reader);
}

}  // namespace slotmesh::node
