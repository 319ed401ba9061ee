// The queue of changed keys that an index has yet to read, oldest first.
//
// A small table of recent keys drops the repeats of hot keys. Other keys may repeat. No operation
// rehashes or copies the queue. Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_LOCAL_TOUCHED_KEYS_H_
#define SLOTMESH_NODE_SEARCH_LOCAL_TOUCHED_KEYS_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>

#include "node/keyspace/hashed_key.h"

namespace slotmesh::node::search {

class TouchedKeys {
 public:
  static constexpr size_t kBytesMax = size_t{64} << 20;

  // Returns false if the queue is full.
  bool Add(const HashedKey& key) {
    uint32_t& recent = recent_[key.hash % recent_.size()];
    // If that key has left the queue, the difference wraps around or finds another key.
    const uint32_t at = recent - removed_;
    if (at < keys_.size() && keys_[at].hash == key.hash && keys_[at].name == key.bytes) return true;
    if (bytes_ >= kBytesMax) return false;
    recent = removed_ + keys_.size();
    keys_.push_back({std::string(key.bytes), key.hash, key.slot});
    bytes_ += sizeof(Key) + key.bytes.size();
    return true;
  }

  // These two REQUIRE: !empty().
  HashedKey oldest() const { return {keys_.front().name, keys_.front().hash, keys_.front().slot}; }
  void RemoveOldest() {
    bytes_ -= sizeof(Key) + keys_.front().name.size();
    keys_.pop_front();
    ++removed_;
  }

  bool empty() const { return keys_.empty(); }
  size_t size() const { return keys_.size(); }
  size_t bytes() const { return bytes_; }

 private:
  struct Key {
    std::string name;
    uint64_t hash;
    int slot;
  };

  std::deque<Key> keys_;
  std::array<uint32_t, 512> recent_ = {};  // By hash: a key's position plus `removed_`.
  uint32_t removed_ = 0;
  size_t bytes_ = 0;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_LOCAL_TOUCHED_KEYS_H_
