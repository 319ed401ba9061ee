#include "node/keyspace/key_prefetch.h"

#include "absl/types/span.h"

namespace slotmesh::node {
namespace {

// The size of an entry's header and of a short value, in bytes.
constexpr size_t kLikelyBytesBesideKey = 24;

void PrefetchObjects(absl::Span<const Entry* const> entries) {
  for (const Entry* entry : entries) {
    if (!entry->is_string()) Prefetch(entry->object());
  }
  for (const Entry* entry : entries) {
    if (!entry->is_string()) entry->object()->type()->Prefetch(*entry->object());
  }
}

}  // namespace

// Each step computes all its addresses first, and prefetches them in a loop of its own. A prefetch
// that misses the TLB cannot retire before its page walk ends, so only prefetches that stand close
// together overlap.
void KeyPrefetch::Run() {
  const absl::Span<Key> keys(keys_.data(), count_);
  for (Key& key : keys) key.bucket = key.table->HeadOf(key.hash);
  for (const Key& key : keys) Prefetch(key.bucket);
  std::array<const Entry*, kKeysMax> with_objects;
  size_t objects = 0;
  while (count_ > 0) objects += SearchBuckets(with_objects.data() + objects);
  PrefetchObjects({with_objects.data(), objects});
}

size_t KeyPrefetch::SearchBuckets(const Entry** with_objects) {
  std::array<const void*, 2 * kKeysMax> addresses;
  size_t used = 0;
  size_t objects = 0;
  size_t left = 0;
  for (const Key& key : absl::MakeConstSpan(keys_.data(), count_)) {
    if (const Entry* entry = EntryTable::LikelyIn(*key.bucket, key.hash); entry != nullptr) {
      addresses[used++] = entry;
      // A small entry often ends in a second cache line, and memcmp() reads beyond a short key.
      addresses[used++] = reinterpret_cast<const char*>(entry) + key.bytes + kLikelyBytesBesideKey;
      if (key.wants_object) with_objects[objects++] = entry;
    } else if (key.bucket->chained()) {
      Key& kept = keys_[left++] = key;
      addresses[used++] = kept.bucket = kept.bucket->next();
    }
  }
  count_ = left;
  for (size_t i = 0; i < used; ++i) Prefetch(addresses[i]);
  return objects;
}

}  // namespace slotmesh::node
