#include "node/data/element_pack.h"

#include <array>
#include <bit>
#include <cstdlib>
#include <optional>

#include "node/data/size_class.h"
#include "slots/base/check.h"

namespace slotmesh::node {
namespace {

static_assert(std::endian::native == std::endian::little);

// A range of heads whose integers have payloads of one size. The offset of the head within the
// range gives the bits above the payload.
struct IntegerHeads {
  uint8_t first;
  uint8_t count;
  uint8_t payload_bytes;
};

// The smallest first. They hold 5, 13, 21, 30 (nine digits), 35 (Unix time in seconds), 43 (in
// milliseconds) and 64 bits.
constexpr IntegerHeads kPositiveHeads[] = {{72, 32, 0}, {104, 32, 1}, {136, 32, 2}, {168, 64, 3},
                                           {232, 8, 4}, {240, 8, 5},  {248, 1, 8}};
// These hold the complement of a negative integer.
constexpr IntegerHeads kNegativeHeads[] = {{249, 4, 0}, {253, 1, 2}, {254, 1, 4}, {255, 1, 8}};

struct IntegerHead {
  uint8_t payload_bytes = 0;
  uint8_t high_bits = 0;
  uint8_t range_size = 0;  // It is 0 for a head that starts no integer.
};

constexpr std::array<IntegerHead, 256> kIntegerHeads = [] {
  std::array<IntegerHead, 256> heads = {};
  const auto add = [&](const IntegerHeads& range) {
    for (uint8_t i = 0; i < range.count; ++i)
      heads[range.first + i] = {range.payload_bytes, i, range.count};
  };
  for (const IntegerHeads& range : kPositiveHeads) add(range);
  for (const IntegerHeads& range : kNegativeHeads) add(range);
  return heads;
}();

constexpr uint8_t kFirstIntegerHead = kPositiveHeads[0].first;

// The bits of `bits` that a payload of this size cannot hold.
constexpr uint64_t BitsAbove(uint64_t bits, size_t payload_bytes) {
  return payload_bytes == sizeof(bits) ? 0 : bits >> (8 * payload_bytes);
}

// The smallest range that holds a number of bits, for positive and for negative integers.
constexpr auto kRangeByWidth = [] {
  std::array<std::array<IntegerHeads, 64>, 2> ranges = {};
  for (size_t width = 0; width < 64; ++width) {
    for (const size_t sign : {0, 1}) {
      const IntegerHeads* range = sign == 0 ? kPositiveHeads : kNegativeHeads;
      while (BitsAbove((uint64_t{1} << width) - 1, range->payload_bytes) >= range->count) ++range;
      ranges[sign][width] = *range;
    }
  }
  return ranges;
}();

// Reads a long string's length and advances `at` to its first byte.
inline uint32_t ReadLength(const uint8_t*& at) {
  uint32_t length = 0;
  for (int shift = 0;; shift += 7) {
    const uint8_t byte = *at++;
    length |= uint32_t{byte & 127U} << shift;
    if (byte < 128) return length;
  }
}

// Reads the integer whose head is at `at`, and advances `at` past it.
inline int64_t ReadPackedInteger(const uint8_t*& at) {
  const bool is_negative = *at >= kNegativeHeads[0].first;
  const IntegerHead head = kIntegerHeads[*at];
  uint64_t bits = head.high_bits;
  for (size_t i = head.payload_bytes; i > 0; --i) bits = bits << 8 | at[i];
  at += 1 + head.payload_bytes;
  return static_cast<int64_t>(is_negative ? ~bits : bits);
}

}  // namespace

ElementPack::Element::Element(std::string_view text)
    : text_(text),
      head_(text.size() <= kShortStringMax ? static_cast<uint8_t>(text.size()) : kLongString) {
  if (const std::optional<int64_t> integer = AsInteger(text)) SetInteger(*integer);
}

// A listpack of another program may hold a number as a string.
ElementPack::Element::Element(const ListpackValue& value)
    : Element(value.is_integer() ? std::string_view()
                                 : std::string_view(value.text, value.length)) {
  if (value.is_integer()) SetInteger(value.integer);
}

ElementPack::Element::Element(const void* address)
    : bits_(reinterpret_cast<uintptr_t>(address)), head_(kAddress) {}

void ElementPack::Element::SetInteger(int64_t value) {
  bits_ = static_cast<uint64_t>(value < 0 ? ~value : value);
  const IntegerHeads range = kRangeByWidth[value < 0 ? 1 : 0][std::bit_width(bits_)];
  head_ = static_cast<uint8_t>(range.first + BitsAbove(bits_, range.payload_bytes));
}

inline std::string_view ElementPack::Element::payload() const {
  if (head_ <= kLongString) return text_;
  const size_t size = head_ == kAddress ? kAddressBytes - 1 : kIntegerHeads[head_].payload_bytes;
  return {reinterpret_cast<const char*>(&bits_), size};
}

size_t ElementPack::Element::size() const {
  const size_t length_bytes = head_ == kLongString ? (std::bit_width(text_.size()) + 6) / 7 : 0;
  return 1 + length_bytes + payload().size();
}

uint8_t* ElementPack::Element::Write(uint8_t* out) const {
  *out++ = head_;
  if (head_ == kLongString) {
    size_t length = text_.size();
    for (; length >= 128; length >>= 7) *out++ = static_cast<uint8_t>(length | 128);
    *out++ = static_cast<uint8_t>(length);
  }
  return CopyShort(payload().data(), payload().size(), out);
}

[[gnu::always_inline]] inline ElementPack::Position ElementPack::Next(Position at) {
  const uint8_t head = *at++;
  if (head <= kShortStringMax) [[likely]] {
    return at + head;
  }
  if (head >= kFirstIntegerHead) return at + kIntegerHeads[head].payload_bytes;
  const size_t size = head == kAddress ? kAddressBytes - 1 : ReadLength(at);
  return at + size;
}

void ElementPack::Builder::Add(const Element& element) {
  end_ = element.Write(end_);
  ++count_;
}

void ElementPack::Builder::AddInteger(int64_t value) {
  const Element element(value);
  uint8_t* const head = end_;
  end_ = head + 1 + kIntegerHeads[element.head_].payload_bytes;
  ++count_;
  *head = element.head_;
  std::memcpy(head + 1, &element.bits_, sizeof(element.bits_));
}

ElementPack::Position ElementPack::Builder::AddFrom(Position at) {
  const Position next = Next(at);
  end_ = CopyShort(at, next - at, end_);
  ++count_;
  return next;
}

ElementPack ElementPack::Builder::Finish() const {
  ElementPack pack;
  const size_t size = end_ - bytes_.data();
  if (count_ > 0) std::memcpy(pack.Allocate(size, count_), bytes_.data(), size);
  return pack;
}

ElementPack::ElementPack(const ElementPack& other) {
  if (other.count() == 0) return;
  std::memcpy(Allocate(other.size_bytes(), other.count()), other.begin(), other.size_bytes());
}

ElementPack::~ElementPack() {
  if (bytes_ != kEmpty) std::free(mutable_bytes());
}

uint8_t* ElementPack::Allocate(size_t size_bytes, uint32_t count) {
  CHECK_LE(size_bytes, UINT32_MAX);
  bytes_ =
      static_cast<uint8_t*>(std::malloc(RoundToSizeClass(HeaderSize(size_bytes) + size_bytes)));
  CHECK(bytes_ != nullptr);
  return WriteHeader(size_bytes, count);
}

uint8_t* ElementPack::WriteHeader(size_t size_bytes, uint32_t count) {
  uint8_t* const header = mutable_bytes();
  if (HeaderSize(size_bytes) == kShortHeader) {
    // Each element has at least one byte, so the count fits, too.
    header[0] = static_cast<uint8_t>(size_bytes);
    header[1] = static_cast<uint8_t>(count);
    return header + kShortHeader;
  }
  const std::array<uint32_t, 2> words = {static_cast<uint32_t>(size_bytes), count};
  header[0] = kLongMark;
  std::memcpy(header + 1, words.data(), sizeof(words));
  return header + kLongHeader;
}

uint8_t* ElementPack::Resize(Position from, Position to, size_t size, uint32_t count) {
  const size_t before = from - begin();
  const size_t behind = end() - to;
  const size_t total = before + size + behind;
  if (HeaderSize(total) == HeaderSize(size_bytes()) &&
      RoundToSizeClass(HeaderSize(total) + total) == MemoryUsage()) {
    uint8_t* const gap = WriteHeader(total, count) + before;
    if (behind > 0) std::memmove(gap + size, to, behind);
    return gap;
  }
  ElementPack old;
  std::swap(bytes_, old.bytes_);
  uint8_t* const elements = Allocate(total, count);
  std::memcpy(elements, old.begin(), before);
  if (behind > 0) std::memcpy(elements + before + size, to, behind);
  return elements + before;
}

ListpackValue ElementPack::ReadValue(Position& at) {
  if (*at >= kFirstIntegerHead) return {nullptr, 0, ReadPackedInteger(at)};
  const uint8_t head = *at++;
  const uint32_t length = head == kLongString ? ReadLength(at) : head;
  return {reinterpret_cast<const char*>(std::exchange(at, at + length)), length, 0};
}

ElementPack::Position ElementPack::Skip(Position at, uint32_t elements) {
  for (; elements > 0; --elements) at = Next(at);
  return at;
}

template <uint32_t kStride>
ElementPack::Match ElementPack::FindEvery(const Element& element) const {
  const uint8_t head = element.head_;
  const std::string_view wanted = element.payload();
  const uint8_t first_head = head - kIntegerHeads[head].high_bits;
  const uint8_t heads = kIntegerHeads[head].range_size;
  const Position last = end();
  Position at = begin();
  for (uint32_t index = 0; at != last; ++index) {
    if (*at == head) {
      Position payload = at + 1;
      // Elements often share a prefix, so the last byte rejects most of them without a call.
      if ((head != kLongString || ReadLength(payload) == wanted.size()) &&
          (wanted.empty() || (payload[wanted.size() - 1] == static_cast<uint8_t>(wanted.back()) &&
                              std::memcmp(payload, wanted.data(), wanted.size()) == 0))) {
        return {at, index};
      }
    }
    // Ids mostly have one size. A predicted branch then spares the wait for the size's lookup.
    if (static_cast<uint8_t>(*at - first_head) < heads) [[likely]] {
      at += 1 + wanted.size();
    } else {
      at = Next(at);
    }
    if constexpr (kStride == 2) at = Next(at);
  }
  return {};
}

ElementPack::Match ElementPack::Find(const Element& element) const { return FindEvery<1>(element); }

ElementPack::Match ElementPack::FindInPairs(const Element& element) const {
  return FindEvery<2>(element);
}

void ElementPack::Splice(Position at, uint32_t erased, std::span<const Element> added) {
  const auto new_count = static_cast<uint32_t>(count() - erased + added.size());
  if (new_count == 0) {
    *this = ElementPack();
    return;
  }
  size_t size = 0;
  for (const Element& element : added) size += element.size();
  uint8_t* out = Resize(at, Skip(at, erased), size, new_count);
  for (const Element& element : added) out = element.Write(out);
}

void ElementPack::Replace(Position at, const Element& element) {
  const Position next = Next(at);
  const size_t size = element.size();
  element.Write(at + size == next ? mutable_bytes() + (at - bytes_)
                                  : Resize(at, next, size, count()));
}

size_t ElementPack::MemoryUsage() const {
  return bytes_ == kEmpty ? 0 : RoundToSizeClass(end() - bytes_);
}

void ElementPack::CheckInvariants() const {
  CHECK_EQ(static_cast<size_t>(begin() - bytes_), HeaderSize(size_bytes()));
  CHECK_EQ(count() == 0, bytes_ == kEmpty);
  CHECK(Skip(begin(), count()) == end());
}

}  // namespace slotmesh::node
