// The result of comparing a destination with its source. Plain values.
#ifndef SLOTMESH_ADMIN_IMPORT_DIFFERENCES_H_
#define SLOTMESH_ADMIN_IMPORT_DIFFERENCES_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "admin/import/key_match.h"

namespace slotmesh::admin {

struct ComparedKey {
  int database = 0;
  std::string name;
  KeyMatch match = KeyMatch::kEqual;
  bool large = false;   // On either side.
  bool stream = false;  // At the source.
};

struct Differences {
  static constexpr size_t kExamplesMax = 20;

  // REQUIRES: the key differs, and was not added before.
  void Add(const ComparedKey& key) {
    if (key.match == KeyMatch::kMissing) {
      ++missing;
    } else if (key.match == KeyMatch::kExtra) {
      ++extra;
    } else {
      ++differing;
    }
    if (examples.size() < kExamplesMax) examples.push_back(key);
  }
  uint64_t keys() const { return missing + extra + differing; }
  bool empty() const { return keys() == 0 && libraries.empty(); }

  uint64_t missing = 0;
  uint64_t extra = 0;
  uint64_t differing = 0;
  std::vector<ComparedKey> examples;
  std::map<std::string, KeyMatch> libraries;
  uint64_t by_type_only = 0;  // Keys with KeyMatch::kSameType, which is no difference.
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_DIFFERENCES_H_
