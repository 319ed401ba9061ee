// Numbers of the RDB format: what DUMP payloads and RDB files are made of. Versions 1 to 14 (Redis
// 8.8) and 80 (Valkey 9) are read, 10 is written.
#ifndef SLOTMESH_NODE_CODEC_RDB_FORMAT_H_
#define SLOTMESH_NODE_CODEC_RDB_FORMAT_H_

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <string_view>

namespace slotmesh::node {

inline constexpr uint16_t kRdbVersionWritten = 10;
// Valkey left off at 11 and went on with 80, Redis took those between.
constexpr bool CanReadRdbVersion(int64_t version) {
  return (version >= 1 && version <= 14) || version == 80;
}

// The form of a serialised value. The numbers are on the wire and on disk: never renumber. Each
// form has a row in kRdbForms.
enum class RdbType : uint8_t {
  kString = 0,
  kList = 1,
  kSet = 2,
  kZset = 3,  // Scores as text.
  kHash = 4,
  kZset2 = 5,  // Scores as binary doubles.
  kModulePreGa = 6,
  kModule2 = 7,
  kHashZipmap = 9,
  kListZiplist = 10,
  kSetIntset = 11,
  kZsetZiplist = 12,
  kHashZiplist = 13,
  kListQuicklist = 14,
  kStreamListpacks = 15,
  kHashListpack = 16,
  kZsetListpack = 17,
  kListQuicklist2 = 18,
  kStreamListpacks2 = 19,
  kSetListpack = 20,  // From version 11 on.
  kStreamListpacks3 = 21,
  // Each field with its expiry, as Valkey 9 writes it. (So did Redis with another form, before 7.4
  // was released.)
  kHash2 = 22,
  kHashExpiries = 24,  // The same of Redis, from 7.4 on.
  kHashListpackExpiries = 25,
  kStreamListpacks4 = 26,  // With the ids of idempotent producers; Redis 8.6.
  kStreamListpacks5 = 27,  // With what consumers gave back; Redis 8.8.
  kArray = 28,             // Redis 8.8.
  kLast = kArray,
};

// What code that handles values of every type knows about a form. The defaults describe a number
// that is no known form. node/types/load_value.cc lists the function that loads each form.
struct RdbForm {
  RdbType type;
  // The form's name in the report of the RDB checker.
  std::string_view name = "unknown";
  // RESTORE logs "<label> integrity check failed" when it refuses a payload.
  std::string_view label = "Value";
  // The layout of a key and its value, from which node/persist/rdb_records.cc finds the end of a
  // record without loading it. Null if the form cannot be read. Each letter is one item:
  //   s      a string                  l      a length
  //   1 4 8  that many bytes           i      a stream id, 16 bytes
  //   t      a score as text           m      a module's items and their end marker
  //   a      an array with its header  (...)  a length, then the items inside that many times
  const char* shape = nullptr;
  // The version in the footer of a DUMP payload. Older readers refuse the payload by it.
  uint16_t dump_version = kRdbVersionWritten;
};

// Indexed by the number of the form.
inline constexpr RdbForm kRdbForms[] = {
    {RdbType::kString, "string", "Value", "ss"},
    {RdbType::kList, "list-linked", "Value", "s(s)"},
    {RdbType::kSet, "set-hashtable", "Value", "s(s)"},
    {RdbType::kZset, "zset-v1", "Value", "s(st)"},
    {RdbType::kHash, "hash-hashtable", "Value", "s(ss)"},
    {RdbType::kZset2, "zset-v2", "Value", "s(s8)"},
    {RdbType::kModulePreGa, "module-pre-release", "Value", nullptr},
    {RdbType::kModule2, "module-value", "Value", "slm"},
    {RdbType{8}},  // Not in use.
    {RdbType::kHashZipmap, "hash-zipmap", "Zipmap", "ss"},
    {RdbType::kListZiplist, "list-ziplist", "Ziplist", "ss"},
    {RdbType::kSetIntset, "set-intset", "Intset", "ss"},
    {RdbType::kZsetZiplist, "zset-ziplist", "Zset ziplist", "ss"},
    {RdbType::kHashZiplist, "hash-ziplist", "Hash ziplist", "ss"},
    {RdbType::kListQuicklist, "quicklist", "Ziplist", "s(s)"},
    {RdbType::kStreamListpacks, "stream", "Stream listpack", "s(ss)lll(sll(i8l)(s8(i)))"},
    {RdbType::kHashListpack, "hash-listpack", "Listpack", "ss"},
    {RdbType::kZsetListpack, "zset-listpack", "Listpack", "ss"},
    {RdbType::kListQuicklist2, "quicklist-v2", "Listpack", "s(ls)"},
    {RdbType::kStreamListpacks2, "stream-v2", "Stream listpack", "s(ss)llllllll(slll(i8l)(s8(i)))"},
    {RdbType::kSetListpack, "set-listpack", "Listpack", "ss"},
    {RdbType::kStreamListpacks3, "stream-v3", "Stream listpack",
     "s(ss)llllllll(slll(i8l)(s88(i)))"},
    {RdbType::kHash2, "hash-v2", "Value", "s(ss8)", 80},
    {RdbType{23}},  // Not in use.
    {RdbType::kHashExpiries, "hash-hashtable-md", "Value", "s8(lss)"},
    {RdbType::kHashListpackExpiries, "hash-listpack-md", "Listpack", "s8s"},
    {RdbType::kStreamListpacks4, "stream-v4", "Stream listpack",
     "s(ss)llllllll(slll(i8l)(s88(i)))ll(s(sll))ll"},
    {RdbType::kStreamListpacks5, "stream-v5", "Stream listpack",
     "s(ss)llllllll(slll(i8l)(s88(i))(i))ll(s(sll))ll", 14},
    {RdbType::kArray, "array", "Value", "sa", 14},
};
static_assert(std::size(kRdbForms) == static_cast<size_t>(RdbType::kLast) + 1);
static_assert(
    [] {
      size_t number = 0;
      for (const RdbForm& form : kRdbForms) {
        if (static_cast<size_t>(form.type) != number++) return false;
      }
      return true;
    }(),
    "the rows of kRdbForms must be in the order of their numbers");

// The row of a form. `type` may be any byte of a file or payload; an unknown one gets the defaults.
constexpr RdbForm RdbFormOf(RdbType type) {
  return type <= RdbType::kLast ? kRdbForms[static_cast<size_t>(type)] : RdbForm{type};
}

// Instead of the expiry of a field that has none, in kHash2.
inline constexpr int64_t kRdbNoExpiry = -1;

// What else may stand in a file where a type could stand.
enum class RdbOpcode : uint8_t {
  kFunction2 = 245,
  kFunctionPreGa = 246,
  kModuleAux = 247,
  kIdle = 248,
  kFreq = 249,
  kAux = 250,
  kResizeDb = 251,
  kExpireMillis = 252,
  kExpireSeconds = 253,
  kSelectDb = 254,
  kEof = 255,
};

// Valkey 8 in cluster mode writes how many keys a slot has after this opcode.
inline constexpr uint8_t kRdbSlotInfoOpcode = 244;

// A file ends with a checksum from this version on.
inline constexpr int kRdbFirstVersionWithChecksum = 5;
inline constexpr int kRdbChecksumBytes = 8;

// Forms of a string, in the low six bits of a length byte that starts with two set bits.
enum class RdbStringForm : uint8_t { kInt8 = 0, kInt16 = 1, kInt32 = 2, kLzf = 3 };

// Longest length encoding: a marker and 8 bytes.
inline constexpr size_t kRdbLengthMax = 9;

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CODEC_RDB_FORMAT_H_
