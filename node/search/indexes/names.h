// Compact containers for many short strings, such as keys and words. Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_INDEXES_NAMES_H_
#define SLOTMESH_NODE_SEARCH_INDEXES_NAMES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/flat_hash_set.h"
#include "absl/hash/hash.h"
#include "node/data/prefetch.h"
#include "slots/base/strings.h"

namespace slotmesh::node::search {

// Strings by number, back to back. REQUIRES: less than 4 GiB in all.
class NameList {
 public:
  uint32_t size() const { return starts_.size() - 1; }
  size_t text_bytes() const { return text_.size(); }
  std::string_view operator[](uint32_t id) const {
    return {text_.data() + starts_[id], starts_[id + 1] - starts_[id]};
  }
  void PrefetchPlace(uint32_t id) const { Prefetch(&starts_[id]); }
  size_t MemoryUsage() const { return text_.capacity() + starts_.capacity() * sizeof(uint32_t); }

  uint32_t Add(std::string_view name) {
    starts_.push_back(text_.append(name).size());
    return size() - 1;
  }

 private:
  std::string text_;
  std::vector<uint32_t> starts_ = {0};
};

struct HashedName {
  explicit HashedName(std::string_view name)
      : text(name), hash(absl::Hash<absl::string_view>()(ToAbsl(name))) {}

  std::string_view text;
  uint64_t hash;
};

// Finds the numbers of strings that are stored elsewhere. Each row keeps 32 bits of its string's
// hash as a tag, so growing reads none of the strings.
class NameTable {
 public:
  // `name_of` returns the string of a number.
  template <typename NameOf>
  std::optional<uint32_t> Find(const HashedName& name, NameOf name_of) const {
    const auto found = rows_.find(Probe<NameOf>{Tag(name), name.text, name_of});
    return found == rows_.end() ? std::nullopt : std::optional(found->id);
  }
  void PrefetchRow(const HashedName& name) const { rows_.prefetch(Row{Tag(name), 0}); }
  // The number that Find() will probably return. It reads no string.
  std::optional<uint32_t> Guess(const HashedName& name) const {
    return Find(name, [&name](uint32_t) { return name.text; });
  }
  size_t MemoryUsage() const { return rows_.capacity() * (sizeof(Row) + 1); }

  void Insert(const HashedName& name, uint32_t id) { rows_.insert(Row{Tag(name), id}); }
  void Erase(const HashedName& name, uint32_t id) {
    rows_.erase(Row{Tag(name), id});
    // The table does not shrink by itself.
    if (rows_.size() < rows_.capacity() / 8) rows_.rehash(0);
  }

 private:
  struct Row {
    uint32_t tag;
    uint32_t id;
  };
  template <typename NameOf>
  struct Probe {
    uint32_t tag;
    std::string_view name;
    NameOf& name_of;
  };
  struct ByTag {
    using is_transparent = void;
    size_t operator()(const auto& row) const { return row.tag; }
  };
  struct Same {
    using is_transparent = void;
    bool operator()(const Row& a, const Row& b) const { return a.id == b.id; }
    template <typename NameOf>
    bool operator()(const Row& row, const Probe<NameOf>& probe) const {
      return row.tag == probe.tag && probe.name_of(row.id) == probe.name;
    }
  };

  static uint32_t Tag(const HashedName& name) { return static_cast<uint32_t>(name.hash); }

  absl::flat_hash_set<Row, ByTag, Same> rows_;
};

// Numbers distinct strings in the order of their arrival.
class Dictionary {
 public:
  const NameList& names() const { return names_; }
  const NameTable& table() const { return table_; }
  std::optional<uint32_t> Find(const HashedName& name) const {
    return table_.Find(name, [this](uint32_t id) { return names_[id]; });
  }
  size_t MemoryUsage() const { return names_.MemoryUsage() + table_.MemoryUsage(); }

  uint32_t FindOrAdd(const HashedName& name) {
    if (const std::optional<uint32_t> id = Find(name)) return *id;
    table_.Insert(name, names_.size());
    return names_.Add(name.text);
  }

 private:
  NameList names_;
  NameTable table_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_INDEXES_NAMES_H_
