#include "node/keyspace/byte_account.h"

#include <algorithm>
#include <iterator>

namespace slotmesh::node {
namespace {

constexpr size_t kSamples = 16;

// A stream's group builds an index when a read first needs it.
bool ChangesUnopened(const Entry& entry) {
  return entry.kind() == ValueKind::kModule || entry.kind() == ValueKind::kStream;
}

}  // namespace

uint64_t ByteAccount::Measure(const Entry& entry) const {
  return entry.MemoryUsage(kSamples, /*database=*/table_.slot);
}

uint64_t ByteAccount::CountedFor(uint64_t hash, const Entry& entry) {
  if (!ChangesUnopened(entry)) return Measure(entry);
  const auto node = remembered_.extract(hash);
  return node ? node.mapped() : 0;
}

void ByteAccount::Open(const HashedKey& key, const Entry* entry) {
  const auto known = std::find_if(open_.begin(), open_.end(), [&](const OpenKey& open) {
    return open.hash == key.hash && open.name == key.bytes;
  });
  if (known != open_.end()) {
    std::rotate(known, std::next(known), open_.end());
    return;
  }
  if (open_.size() == 2 * kKeptOpen) CloseOldest(kKeptOpen);
  open_.push_back(
      {std::string(key.bytes), key.hash, entry == nullptr ? 0 : CountedFor(key.hash, *entry)});
}

void ByteAccount::CloseOldest(size_t count) {
  const auto end = open_.begin() + static_cast<ptrdiff_t>(count);
  for (auto key = open_.begin(); key != end; ++key) {
    total_ -= static_cast<int64_t>(key->counted);
    const EntryTable::Position at = table_.Find(key->hash, key->name);
    if (!at) continue;
    const Entry& entry = *EntryTable::At(at);
    const uint64_t bytes = Measure(entry);
    total_ += static_cast<int64_t>(bytes);
    if (ChangesUnopened(entry)) remembered_[key->hash] = bytes;
  }
  open_.erase(open_.begin(), end);
}

uint64_t ByteAccount::Total() {
  CloseOldest(open_.size());
  return static_cast<uint64_t>(std::max<int64_t>(total_, 0));
}

}  // namespace slotmesh::node
