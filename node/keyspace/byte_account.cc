#include "node/keyspace/byte_account.h"

#include <algorithm>

namespace slotmesh::node {
namespace {

constexpr size_t kSamples = 16;
constexpr size_t kOpenMax = 16;

}  // namespace

void ByteAccount::Open(const HashedKey& key, const Entry* entry) {
  for (const OpenKey& open : open_) {
    if (open.hash == key.hash && open.name == key.bytes) return;
  }
  if (open_.size() == kOpenMax) {
    Settle(open_.front());
    open_.erase(open_.begin());
  }
  open_.push_back({std::string(key.bytes), key.hash,
                   entry == nullptr ? 0 : entry->MemoryUsage(kSamples, table_.slot)});
}

void ByteAccount::Settle(OpenKey& key) {
  const EntryTable::Position at = table_.Find(key.hash, key.name);
  const uint64_t bytes = at ? EntryTable::At(at)->MemoryUsage(kSamples, table_.slot) : 0;
  total_ += static_cast<int64_t>(bytes - key.bytes);
}

uint64_t ByteAccount::Total() {
  for (OpenKey& key : open_) Settle(key);
  open_.clear();
  return static_cast<uint64_t>(std::max<int64_t>(total_, 0));
}

}  // namespace slotmesh::node
