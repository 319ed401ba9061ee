#include "node/search/labels/series_records.h"

#include <cstring>

namespace slotmesh::node::search {
namespace {

// Below the allocator's size class of 64 KiB, as the parts of a search.
constexpr size_t kSeriesPartBytes = 60 << 10;

struct RecordHead {
  uint64_t key_size;
  uint64_t payload_size;
};

template <typename T>
std::string_view BytesOf(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof(value)};
}

}  // namespace

void AppendItem(std::string_view item, OutputBuffer* payload) {
  payload->Append(BytesOf(uint64_t{item.size()}));
  payload->Append(item);
}

std::optional<std::string_view> TakeItem(std::string_view* payload) {
  uint64_t size = 0;
  if (payload->size() < sizeof(size)) return std::nullopt;
  std::memcpy(&size, payload->data(), sizeof(size));
  if (size > payload->size() - sizeof(size)) return std::nullopt;
  const std::string_view item = payload->substr(sizeof(size), size);
  payload->remove_prefix(sizeof(size) + size);
  return item;
}

void SeriesWriter::Append(std::string_view bytes) {
  // Most results are small, so only the later parts get their whole size at once.
  constexpr size_t kFirstBytes = 1000;
  bytes_ += bytes.size();
  while (!bytes.empty()) {
    if (parts_.empty() || parts_.back().size() == kSeriesPartBytes) {
      parts_.emplace_back();
      parts_.back().reserve(parts_.size() == 1 ? kFirstBytes : kSeriesPartBytes);
    }
    const std::string_view piece = bytes.substr(0, kSeriesPartBytes - parts_.back().size());
    parts_.back() += piece;
    bytes.remove_prefix(piece.size());
  }
}

void SeriesWriter::Add(std::string_view key, OutputBuffer* payload) {
  Append(BytesOf(RecordHead{key.size(), payload->size()}));
  Append(key);
  if (const std::string_view whole = payload->contiguous(); whole.size() == payload->size()) {
    Append(whole);
    return payload->Clear();
  }
  for (std::string_view piece; payload->Peek({&piece, 1}) > 0; payload->Consume(piece.size()))
    Append(piece);
}

SeriesReader::SeriesReader(ShardResult result) : parts_(std::move(result.parts)) {
  for (const std::string& part : parts_) left_ += part.size();
}

std::string_view SeriesReader::Take(size_t size) {
  left_ -= size;
  joined_.clear();
  while (joined_.size() < size) {
    if (offset_ == parts_[part_].size()) {
      std::string().swap(parts_[part_++]);
      offset_ = 0;
    }
    const std::string_view piece =
        std::string_view(parts_[part_]).substr(offset_, size - joined_.size());
    offset_ += piece.size();
    if (piece.size() == size) return piece;
    joined_.reserve(size);
    joined_ += piece;
  }
  return joined_;
}

bool SeriesReader::Next() {
  if (left_ == 0) return false;
  RecordHead head = {UINT64_MAX, 0};
  if (left_ >= sizeof(head)) std::memcpy(&head, Take(sizeof(head)).data(), sizeof(head));
  is_malformed_ = head.key_size > left_ || head.payload_size > left_ - head.key_size;
  if (is_malformed_) return false;
  key_size_ = head.key_size;
  record_ = Take(head.key_size + head.payload_size);
  return true;
}

}  // namespace slotmesh::node::search
