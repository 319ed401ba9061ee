// Entry: one key with its value, in one allocation.
//
//   header 8 | [expiry 8] | [long key's length 8] | [int64, StringBuffer* or Object* 8] | key |
//   [value bytes] | [KeyMetadata* in the last 8 bytes of the allocation]
//
// The header holds kind (4 bits), encoding (4), flags (8), embedded value's length (16), access
// clock (24) and the key's length (8; longer keys have the extra word). A 16-byte key with an
// 8-byte value takes 32 bytes, a 32-byte value with an expiry 64. Allocations are rounded to the
// allocator's size classes, so that "does the new value fit where the old one was" needs no
// question to the allocator.
//
// A string is kept as an int64 when it is the canonical decimal form of one, inside the entry up to
// kEmbeddedValueMax bytes, else in a StringBuffer of its own with room to grow. What OBJECT
// ENCODING says is independent of that: int, embstr up to 44 bytes, raw above or after a change in
// place.
//
// A CompactObject takes the place of the Object*. It therefore moves with the entry.
//
// A StringBuffer is pinned while a reply (PinString) or the request that brought it holds it too. A
// change in place then copies the buffer first, and defragmentation skips it. If the entry releases
// a pinned buffer, the last pin frees it.
//
// Ownership: whoever holds the Entry* (a Database's table) owns it, its buffer and its object; Free
// releases all. Functions that may move an entry take it by pointer and return where it is now; the
// old pointer is dead. Engine thread only, apart from Free of an unreachable entry. No invariants
// tie entries to each other.
#ifndef SLOTMESH_NODE_KEYSPACE_ENTRY_H_
#define SLOTMESH_NODE_KEYSPACE_ENTRY_H_

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <memory>
#include <optional>
#include <string_view>

#include "node/data/memory_mover.h"
#include "node/data/size_class.h"
#include "node/types/unix_millis.h"
#include "node/types/value_type.h"

namespace slotmesh::node {

class KeyMetadata;
class StringBuffer;

// Longest string that is reported as embstr.
inline constexpr size_t kEmbstrMax = 44;
// Longest string that is kept inside its entry.
inline constexpr size_t kEmbeddedValueMax = 1024;

// Text of an int64 for callers that need a string's bytes: "-9223372036854775808" is the longest.
struct IntText {
  char bytes[24];
};

// The int64 that `text` is the canonical form of ("0", "-1", "12"; not "+1", "01", "-0", " 1"), if
// any.
std::optional<int64_t> ParseCanonicalInt(std::string_view text);
// Canonical text of `value`, in `scratch`.
std::string_view FormatInt(int64_t value, IntText& scratch);

class Entry {
 public:
  Entry(const Entry&) = delete;
  Entry& operator=(const Entry&) = delete;

  // New entries. A string gets encoding int, embstr or raw as SET gives it. The key is shorter than
  // 4 GiB. A `source` holds exactly `value`, and the entry shares it instead of copying the bytes.
  static Entry* NewString(std::string_view key, std::string_view value, UnixMillis expiry,
                          StringBuffer* source = nullptr);
  static Entry* NewInteger(std::string_view key, int64_t value, UnixMillis expiry);
  // Takes ownership of `object`, which may move. Use object() afterwards.
  static Entry* NewObject(std::string_view key, Object* object, UnixMillis expiry);
  // Same value under another key; `entry` is left without value and freed (RENAME).
  static Entry* MoveToKey(Entry* entry, std::string_view key);
  // Deep copy under another key (COPY); null if the value's type cannot be copied.
  static Entry* CopyToKey(const Entry& entry, std::string_view key, int from_database = -1,
                          int to_database = -1);
  // Frees entry and value. Null is allowed.
  static void Free(Entry* entry);

  std::string_view key() const { return {base() + key_offset(), key_size()}; }
  ValueKind kind() const { return static_cast<ValueKind>(kind_); }
  bool is_string() const { return kind() == ValueKind::kString; }
  // What OBJECT ENCODING says.
  Encoding encoding() const {
    return placement() == Placement::kObject ? object()->type()->EncodingOf(*object())
                                             : static_cast<Encoding>(encoding_);
  }
  // What TYPE says.
  std::string_view type_name() const {
    return placement() == Placement::kObject ? object()->type()->name() : KindName(kind());
  }

  bool has_expiry() const { return (flags_ & kHasExpiry) != 0; }
  // kNoExpiry if there is none.
  UnixMillis expiry() const { return has_expiry() ? Load<UnixMillis>(sizeof(Entry)) : kNoExpiry; }
  // A key is gone at the millisecond after its expiry.
  bool IsExpired(UnixMillis now) const { return has_expiry() && now > expiry(); }
  // Adds, changes or (kNoExpiry) removes the expiry.
  static Entry* WithExpiry(Entry* entry, UnixMillis expiry);

  // 24 bits of LRU time or LFU minutes and counter; what they mean is the keyspace's affair.
  uint32_t access_clock() const { return clock_; }
  void set_access_clock(uint32_t clock) { clock_ = clock & 0xffffff; }

  // What modules have attached to the key. It stays through all changes of value and expiry.
  bool has_metadata() const { return (flags_ & kHasMetadata) != 0; }
  // Null if there is none.
  KeyMetadata* metadata() const;
  // Frees the present metadata and takes ownership of `metadata`, which may be null.
  static Entry* WithMetadata(Entry* entry, KeyMetadata* metadata);

  // --- Strings. REQUIRES: is_string(). ---
  bool is_integer() const { return placement() == Placement::kInteger; }
  // REQUIRES: is_integer().
  int64_t integer() const { return Load<int64_t>(word_offset()); }
  void set_integer(int64_t value) { Store(word_offset(), value); }
  // STRLEN.
  size_t string_length() const;
  // The bytes of the string; an integer is written to `scratch`. Valid until the entry changes.
  std::string_view string_bytes(IntText& scratch) const {
    if (placement() != Placement::kEmbedded) return UnembeddedBytes(scratch);
    return {base() + word_offset() + key_size(), value_length_};
  }
  // Keeps the present string_bytes() valid and unchanged while the result lives, whatever happens
  // to the entry. The engine thread must destroy the result. The caller needs `needed` of the
  // bytes. Returns null if it should copy them instead, because the string has no buffer or the
  // buffer is much larger than that.
  std::shared_ptr<const void> PinString(size_t needed) const;
  // Replaces value and expiry, in place if the allocation fits. Any kind of value may be replaced.
  // See NewString for `source`.
  static Entry* WithString(Entry* entry, std::string_view value, UnixMillis expiry,
                           StringBuffer* source = nullptr);
  static Entry* WithInteger(Entry* entry, int64_t value);
  // Makes the string `length` bytes long (new bytes are zero), encoding raw, so that
  // mutable_bytes() may be written. Growth is amortised (the buffer doubles up to 1 MiB at a time).
  static Entry* WithLength(Entry* entry, size_t length);
  // REQUIRES: the last change was WithLength, and the string was not pinned since.
  char* mutable_bytes();

  // --- Other kinds. REQUIRES: !is_string(). ---
  Object* object() const {
    if (!embeds_object()) return Load<Object*>(word_offset());
    return reinterpret_cast<Object*>(const_cast<char*>(base()) + word_offset());
  }
  // Keeps the next result of object() valid when the entry moves. It may cost an allocation.
  void PinObject();

  // No part of the value expires before (ValueType::NextDue); kNoExpiry for any string.
  UnixMillis PartsDue() const {
    if (placement() != Placement::kObject) return kNoExpiry;
    return object()->type()->NextDue(*object());
  }

  // True while a reply or a request holds the present value. Freeing the entry then returns almost
  // no memory.
  bool is_pinned() const;

  // Bytes allocated: entry, buffer, object (see ValueType::MemoryUsage for `samples`).
  size_t MemoryUsage(size_t samples, int database = -1) const;
  // About how many allocations Free releases.
  size_t FreeEffort(int database = -1) const;
  // Its value is leaving the keyspace.
  void TellUnlinked(int database) const;
  // Defragmentation: moves what the entry points to, or the value's next parts: see
  // ValueType::Relocate. The entry itself is its table's.
  void RelocateValue(MemoryMover& mover, RelocationPlace* place, int database);
  void CheckInvariants() const;

 private:
  enum class Placement : uint8_t { kEmbedded = 0, kInteger = 1, kBuffer = 2, kObject = 3 };
  static constexpr uint8_t kPlacementMask = 3;
  static constexpr uint8_t kHasExpiry = 4;
  static constexpr uint8_t kLongKey = 8;
  static constexpr uint8_t kHasMetadata = 16;

  struct Shape;  // What determines the size of an entry.

  Entry() = default;
  static Entry* Allocate(const Shape& shape, std::string_view key);
  static Entry* Reshape(Entry* entry, Shape shape);
  Shape shape() const;
  void ReleaseValue();
  void ReleaseMetadata();
  void StoreMetadata(const Shape& shape);
  void SetString(std::string_view value, StringBuffer* source = nullptr);
  std::string_view UnembeddedBytes(IntText& scratch) const;

  Placement placement() const { return static_cast<Placement>(flags_ & kPlacementMask); }
  char* base() { return reinterpret_cast<char*>(this); }
  const char* base() const { return reinterpret_cast<const char*>(this); }
  template <typename T>
  T Load(size_t offset) const {
    T value;
    std::memcpy(&value, base() + offset, sizeof(T));
    return value;
  }
  template <typename T>
  void Store(size_t offset, T value) {
    std::memcpy(base() + offset, &value, sizeof(T));
  }

  // Offsets of the parts; kHasExpiry is worth 8 bytes, kLongKey too.
  size_t key_length_offset() const { return sizeof(Entry) + 2 * (flags_ & kHasExpiry); }
  size_t word_offset() const { return key_length_offset() + (flags_ & kLongKey); }
  size_t key_offset() const {
    return word_offset() + ((flags_ & kPlacementMask) != 0 ? sizeof(int64_t) : 0);
  }
  size_t key_size() const {
    return (flags_ & kLongKey) == 0 ? key_length_ : Load<uint64_t>(key_length_offset());
  }
  bool embeds_object() const { return Object::IsCompact(Load<uintptr_t>(word_offset())); }
  StringBuffer* buffer() const { return Load<StringBuffer*>(word_offset()); }

  uint8_t kind_ : 4;
  uint8_t encoding_ : 4;
  uint8_t flags_;
  uint16_t value_length_;  // Of an embedded value.
  uint32_t clock_ : 24;
  uint32_t key_length_ : 8;  // 0 for long keys.
};
static_assert(sizeof(Entry) == 8);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_KEYSPACE_ENTRY_H_
