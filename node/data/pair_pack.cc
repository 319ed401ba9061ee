#include "node/data/pair_pack.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstdlib>

#include "node/data/prefetch.h"
#include "node/data/size_class.h"
#include "slots/base/check.h"

namespace slotmesh::node {
namespace {

static_assert(std::endian::native == std::endian::little);

constexpr unsigned kShortStringMax = 10;
constexpr unsigned kInt8 = 11;
constexpr unsigned kInt16Code = 12;
constexpr unsigned kInt32Code = 13;
constexpr unsigned kInt64Code = 14;
constexpr unsigned kLongString = 15;
// The longest string whose length fits into the first byte of a listpack's element.
constexpr uint32_t kOneByteLengthMax = 63;

unsigned FieldCode(uint8_t head) { return head >> 4; }
unsigned ValueCode(uint8_t head) { return head & 15; }
uint8_t Head(unsigned field_code, unsigned value_code) {
  return static_cast<uint8_t>(field_code << 4 | value_code);
}

// Bytes of an element, by its code. kLongString has no fixed size.
constexpr std::array<uint8_t, kLongString> kElementSize = {0, 1, 2,  3, 4, 5, 6, 7,
                                                           8, 9, 10, 1, 2, 4, 8};

// Bytes of a pair, by its first byte. 0 if the pair has a long string.
constexpr std::array<uint8_t, 256> kPairSize = [] {
  std::array<uint8_t, 256> sizes = {};
  for (unsigned field = 0; field < kLongString; ++field) {
    for (unsigned value = 0; value < kLongString; ++value) {
      sizes[field << 4 | value] = 1 + kElementSize[field] + kElementSize[value];
    }
  }
  return sizes;
}();

template <typename T>
T Load(const uint8_t* from) {
  T value;
  std::memcpy(&value, from, sizeof(value));
  return value;
}

// Reads a long string's length and advances `at` to its first byte.
inline uint32_t ReadLength(const uint8_t*& at) {
  if (*at < 128) [[likely]] {
    return *at++;
  }
  uint32_t length = 0;
  for (int shift = 0;; shift += 7) {
    const uint8_t byte = *at++;
    length |= uint32_t{byte & 127u} << shift;
    if (byte < 128) return length;
  }
}

inline const uint8_t* SkipElement(unsigned code, const uint8_t* at) {
  if (code != kLongString) return at + kElementSize[code];
  const uint32_t length = ReadLength(at);
  return at + length;
}

inline const uint8_t* SkipPair(const uint8_t* at) {
  if (const size_t size = kPairSize[*at]; size != 0) return at + size;
  return SkipElement(ValueCode(*at), SkipElement(FieldCode(*at), at + 1));
}

int64_t LoadCodedInteger(unsigned code, const uint8_t* at) {
  switch (code) {
    case kInt8:
      return Load<int8_t>(at);
    case kInt16Code:
      return Load<int16_t>(at);
    case kInt32Code:
      return Load<int32_t>(at);
    default:
      return Load<int64_t>(at);
  }
}

// Reads an element and advances `at` past it.
inline ListpackValue ReadElement(unsigned code, const uint8_t*& at) {
  if (code > kShortStringMax && code != kLongString) {
    const int64_t integer = LoadCodedInteger(code, at);
    at += kElementSize[code];
    return {nullptr, 0, integer};
  }
  const uint32_t length = code == kLongString ? ReadLength(at) : code;
  const auto* text = reinterpret_cast<const char*>(at);
  at += length;
  return {text, length, 0};
}

inline std::string_view TextOf(const ListpackValue& value, ListpackText& scratch) {
  return value.is_integer() ? value.Text(scratch) : std::string_view(value.text, value.length);
}

// A field or a value that is to be written or searched for. Borrows the text.
class Element {
 public:
  explicit Element(std::string_view text) : text_(text) {
    code_ = text.size() <= kShortStringMax ? static_cast<unsigned>(text.size()) : kLongString;
    // The first test spares most strings the call.
    if (text.empty() || text[0] > '9') return;
    if (const ListpackItem item(text); item.is_integer()) SetInteger(item.integer());
  }
  // A listpack of another program may hold a number as a string.
  explicit Element(const ListpackValue& value)
      : Element(value.is_integer() ? std::string_view()
                                   : std::string_view(value.text, value.length)) {
    if (value.is_integer()) SetInteger(value.integer);
  }

  unsigned code() const { return code_; }
  size_t size() const {
    if (code_ != kLongString) return kElementSize[code_];
    return (std::bit_width(text_.size()) + 6) / 7 + text_.size();
  }

  // Writes size() bytes and returns their end.
  uint8_t* Write(uint8_t* out) const {
    if (code_ == kLongString) {
      size_t length = text_.size();
      for (; length >= 128; length >>= 7) *out++ = static_cast<uint8_t>(length | 128);
      *out++ = static_cast<uint8_t>(length);
    }
    const std::string_view bytes = payload();
    if (!bytes.empty()) std::memcpy(out, bytes.data(), bytes.size());
    return out + bytes.size();
  }

  // The first pair in [at, end) that has this field, or null.
  const uint8_t* FindAsField(const uint8_t* at, const uint8_t* end) const {
    const std::string_view wanted = payload();
    for (; at != end; at = SkipPair(at)) {
      if (FieldCode(*at) != code_) continue;
      const uint8_t* field = at + 1;
      if (code_ == kLongString && ReadLength(field) != wanted.size()) continue;
      if (wanted.empty()) return at;
      // Fields often share a prefix, so the last byte rejects most of them without a call.
      if (field[wanted.size() - 1] != static_cast<uint8_t>(wanted.back())) continue;
      if (std::memcmp(field, wanted.data(), wanted.size()) == 0) return at;
    }
    return nullptr;
  }

 private:
  void SetInteger(int64_t value) {
    integer_ = value;
    code_ = value == static_cast<int8_t>(value)    ? kInt8
            : value == static_cast<int16_t>(value) ? kInt16Code
            : value == static_cast<int32_t>(value) ? kInt32Code
                                                   : kInt64Code;
  }
  // The stored bytes, without a long string's length.
  std::string_view payload() const {
    if (code_ <= kShortStringMax || code_ == kLongString) return text_;
    return {reinterpret_cast<const char*>(&integer_), kElementSize[code_]};
  }

  std::string_view text_;
  int64_t integer_ = 0;
  unsigned code_;
};

size_t PairSize(const Element& field, const Element& value) {
  return 1 + field.size() + value.size();
}

uint8_t* WritePair(const Element& field, const Element& value, uint8_t* out) {
  *out = Head(field.code(), value.code());
  return value.Write(field.Write(out + 1));
}

template <size_t kWord>
void CopyBothEnds(const char* from, size_t size, uint8_t* to) {
  __builtin_memcpy_inline(to, from, kWord);
  __builtin_memcpy_inline(to + size - kWord, from + size - kWord, kWord);
}

// Copies `size` bytes and returns their end. Two overlapping words cover the usual fields and
// values in less time than a call of memcpy takes.
[[gnu::always_inline]] inline uint8_t* CopyShortText(const char* from, size_t size, uint8_t* to) {
  if (size > 32 || size < 4) {
    std::memcpy(to, from, size);
  } else if (size >= 16) {
    CopyBothEnds<16>(from, size, to);
  } else if (size >= 8) {
    CopyBothEnds<8>(from, size, to);
  } else {
    CopyBothEnds<4>(from, size, to);
  }
  return to + size;
}

// Equals ListpackItem::Encode. Short strings skip that call, because a snapshot converts every
// small hash on the engine thread.
inline uint8_t* WriteToListpack(const ListpackValue& value, uint8_t* out) {
  if (value.is_integer() || value.length > kOneByteLengthMax) {
    return ListpackItem(value).Encode(out);
  }
  *out++ = static_cast<uint8_t>(0x80 | value.length);
  out = CopyShortText(value.text, value.length, out);
  *out++ = static_cast<uint8_t>(1 + value.length);
  return out;
}

// Writes the listpack's element at `at` as a field or value, advances both pointers, and returns
// the element's code. A short string that cannot be a number skips the general path.
[[gnu::always_inline]] inline unsigned ReadFromListpack(ListpackPos& at, uint8_t*& out) {
  const unsigned length = *at ^ 0x80u;
  if (length >= 1 && length <= kOneByteLengthMax && at[1] > '9') [[likely]] {
    if (length > kShortStringMax) *out++ = static_cast<uint8_t>(length);
    out = CopyShortText(reinterpret_cast<const char*>(at + 1), length, out);
    at += length + 2;
    return length > kShortStringMax ? kLongString : length;
  }
  const Element element(ListpackView::Get(at));
  out = element.Write(out);
  at += ListpackView::ElementSize(at);
  return element.code();
}

}  // namespace

PairPack::PairPack() { Allocate(0, 0); }

PairPack::PairPack(const ListpackView& listpack) {
  // Each element is at least one byte shorter than in the listpack, which pays for the codes.
  std::string pairs(listpack.size_bytes(), '\0');
  auto* const first = reinterpret_cast<uint8_t*>(pairs.data());
  uint8_t* out = first;
  for (ListpackPos at = listpack.bytes() + kListpackHeaderSize; *at != ListpackView::kEnd;) {
    uint8_t* const head = out++;
    const unsigned field_code = ReadFromListpack(at, out);
    *head = Head(field_code, ReadFromListpack(at, out));
  }
  std::memcpy(Allocate(out - first, listpack.count() / 2), first, out - first);
}

PairPack::PairPack(const PairPack& other) {
  std::memcpy(Allocate(other.pair_bytes(), other.count()), other.begin(), other.pair_bytes());
}

PairPack::~PairPack() { std::free(bytes_); }

uint8_t* PairPack::Allocate(size_t pair_bytes, uint32_t count) {
  CHECK_LE(pair_bytes, UINT32_MAX);
  bytes_ =
      static_cast<uint8_t*>(std::malloc(RoundToSizeClass(HeaderSize(pair_bytes) + pair_bytes)));
  CHECK(bytes_ != nullptr);
  return WriteHeader(pair_bytes, count);
}

uint8_t* PairPack::WriteHeader(size_t pair_bytes, uint32_t count) {
  if (HeaderSize(pair_bytes) == kShortHeader) {
    // Each pair has at least one byte, so the count fits, too.
    bytes_[0] = static_cast<uint8_t>(pair_bytes);
    bytes_[1] = static_cast<uint8_t>(count);
    return bytes_ + kShortHeader;
  }
  const std::array<uint32_t, 2> words = {static_cast<uint32_t>(pair_bytes), count};
  bytes_[0] = kLongMark;
  std::memcpy(bytes_ + 1, words.data(), sizeof(words));
  return bytes_ + kLongHeader;
}

uint8_t* PairPack::Splice(const uint8_t* from, const uint8_t* to, size_t size, uint32_t count) {
  const uint8_t* const old_pairs = begin();
  const size_t before = from - old_pairs;
  const size_t behind = end() - to;
  const size_t total = before + size + behind;
  if (HeaderSize(total) == HeaderSize(pair_bytes()) &&
      RoundToSizeClass(HeaderSize(total) + total) == MemoryUsage()) {
    uint8_t* const gap = WriteHeader(total, count) + before;
    std::memmove(gap + size, to, behind);
    return gap;
  }
  uint8_t* const old = bytes_;
  uint8_t* const pairs = Allocate(total, count);
  std::memcpy(pairs, old_pairs, before);
  std::memcpy(pairs + before + size, to, behind);
  std::free(old);
  return pairs + before;
}

PairPack::Position PairPack::Read(Position at, Scratch& scratch, Pair* pair) {
  const uint8_t head = *at++;
  pair->field = TextOf(ReadElement(FieldCode(head), at), scratch.field);
  pair->value = TextOf(ReadElement(ValueCode(head), at), scratch.value);
  return at;
}

PairPack::Position PairPack::At(uint32_t index) const {
  Position at = begin();
  for (; index > 0; --index) at = SkipPair(at);
  return at;
}

PairPack::Position PairPack::Find(std::string_view field) const {
  return Element(field).FindAsField(begin(), end());
}

bool PairPack::Put(std::string_view field, std::string_view value) {
  const Element new_field(field);
  const Element new_value(value);
  const Position at = new_field.FindAsField(begin(), end());
  if (at == nullptr) {
    WritePair(new_field, new_value,
              Splice(end(), end(), PairSize(new_field, new_value), count() + 1));
    return true;
  }
  const uint8_t* const old_value = at + 1 + new_field.size();
  const uint8_t* const next = SkipElement(ValueCode(*at), old_value);
  bytes_[at - bytes_] = Head(new_field.code(), new_value.code());
  const bool same_size = old_value + new_value.size() == next;
  new_value.Write(same_size ? bytes_ + (old_value - bytes_)
                            : Splice(old_value, next, new_value.size(), count()));
  return false;
}

void PairPack::Erase(Position at) { Splice(at, SkipPair(at), 0, count() - 1); }

std::string PairPack::ToListpack() const {
  const size_t elements = size_t{2} * count();
  std::string listpack(kListpackEmptySize + pair_bytes() + elements * kListpackOverheadMax, '\0');
  auto* const first = reinterpret_cast<uint8_t*>(listpack.data());
  uint8_t* out = first + kListpackHeaderSize;
  for (Position at = begin(), last = end(); at != last;) {
    const uint8_t head = *at++;
    out = WriteToListpack(ReadElement(FieldCode(head), at), out);
    out = WriteToListpack(ReadElement(ValueCode(head), at), out);
  }
  *out++ = ListpackView::kEnd;
  const auto total = static_cast<uint32_t>(out - first);
  const auto counted = static_cast<uint16_t>(std::min<size_t>(elements, kListpackCountUnknown));
  std::memcpy(first, &total, sizeof(total));
  std::memcpy(first + sizeof(total), &counted, sizeof(counted));
  listpack.resize(total);
  return listpack;
}

size_t PairPack::MemoryUsage() const { return RoundToSizeClass(end() - bytes_); }

void PairPack::Prefetch() const {
  constexpr size_t kLines = 3;
  constexpr size_t kCacheLine = 64;
  for (size_t line = 0; line < kLines; ++line) node::Prefetch(bytes_ + line * kCacheLine);
}

void PairPack::CheckInvariants() const {
  CHECK_EQ(static_cast<size_t>(begin() - bytes_), HeaderSize(pair_bytes()));
  uint32_t pairs = 0;
  Position at = begin();
  for (; at < end(); at = SkipPair(at)) ++pairs;
  CHECK(at == end());
  CHECK_EQ(pairs, count());
}

}  // namespace slotmesh::node
