// Estimates the memory by prefix from keys that were picked at random, with replacement.
//
// A pick normally stands for many keys. That would multiply one huge key, so two kinds count only
// as themselves: the keys of a size that few picked keys have, and the only picked key of a prefix.
// Thread-compatible.
#ifndef SLOTMESH_ADMIN_CLI_LOAD_PREFIX_SAMPLE_H_
#define SLOTMESH_ADMIN_CLI_LOAD_PREFIX_SAMPLE_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "admin/load/reports.h"
#include "admin/load/totals.h"

namespace slotmesh::admin {

class PrefixSample {
 public:
  // A size is rare while at most this many different keys of its power of two were picked.
  static constexpr size_t kRareKeysMax = 16;

  struct Estimate {
    std::vector<KeyLoad> rows;
    KeyLoad rest;  // The keys that no row stands for.
  };

  // The picks of more than `rows_max` prefixes count for the rest, unless their size is rare.
  PrefixSample(std::string separators, uint32_t depth, size_t rows_max)
      : separators_(std::move(separators)), depth_(depth), rows_max_(rows_max) {}

  void Add(const KeyLoad& key);
  // `total` is the number of keys among which the picks were made.
  Estimate ScaleTo(uint64_t total) const;

 private:
  struct Picks {
    KeyLoad first;
    KeyLoad sum;
    bool one_key = true;
  };
  struct SizeClass {
    bool rare = true;
    std::map<KeyIdentity, Picks> keys;  // Empty unless the size is rare.
  };

  KeyLoad PrefixRowOf(const KeyLoad& key) const;
  void AddCommon(const Picks& picks);

  std::string separators_;
  uint32_t depth_;
  size_t rows_max_;
  uint64_t picks_ = 0;
  std::map<uint64_t, SizeClass> sizes_;  // By their least size.
  std::map<KeyIdentity, Picks> prefixes_;
  KeyLoad rest_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_LOAD_PREFIX_SAMPLE_H_
