#include "node/search/labels/series_merger.h"

#include <algorithm>
#include <utility>

#include "node/resp/errors.h"

namespace slotmesh::node::search {
namespace {

constexpr int64_t kRecordNanos = 100;

absl::Status MalformedRecord() { return absl::DataLossError(kMalformedResult); }

}  // namespace

SeriesMerger::SeriesMerger(const timeseries::LabelRequest& request, ReadableKeys readable,
                           std::vector<ShardResult> results)
    : request_(request), readable_(std::move(readable)) {
  if (request.grouping) groups_.emplace(request);
  readers_.reserve(results.size());
  for (ShardResult& result : results) PushIfMore(readers_.emplace_back(std::move(result)));
}

size_t SeriesMerger::MemoryUsage() const {
  size_t bytes = text_bytes_ + (groups_ ? groups_->MemoryUsage() : 0);
  for (const SeriesReader& reader : readers_) bytes += sizeof(reader) + reader.MemoryUsage();
  return bytes;
}

void SeriesMerger::PushIfMore(SeriesReader& reader) {
  if (reader.Next()) {
    heap_.push_back(&reader);
    std::ranges::push_heap(heap_, IsLater);
  }
  if (reader.is_malformed()) status_.Update(MalformedRecord());
}

bool SeriesMerger::MayRead(std::string_view key) const {
  const auto allows = [key](const AclSelector& one) {
    return one.AllowsKey(key, AclAccess::kRead);
  };
  return !readable_ || std::ranges::any_of(*readable_, allows);
}

absl::Status SeriesMerger::Take(const SeriesReader& record, Reply& reply) {
  if (!MayRead(record.key())) {
    if (!request_.reads_samples()) return absl::OkStatus();
    return WireStatus(
        "NOPERM TSDB: current user doesn't have read permission to one or more keys that match the "
        "specified filter");
  }
  std::string_view payload = record.payload();
  if (groups_) return groups_->Add(record.key(), payload) ? absl::OkStatus() : MalformedRecord();
  if (request_.command != timeseries::LabelCommand::kQueryLabels) {
    reply.Raw(payload);
    ++listed_;
    return absl::OkStatus();
  }
  while (!payload.empty()) {
    const std::optional<std::string_view> text = TakeItem(&payload);
    if (!text) return MalformedRecord();
    if (texts_.emplace(*text).second) text_bytes_ += sizeof(std::string) + text->size();
  }
  return absl::OkStatus();
}

bool SeriesMerger::WriteTexts(Reply& reply, Budget& budget) {
  while (!texts_.empty()) {
    reply.Bulk(texts_.extract(texts_.begin()).value());
    ++listed_;
    if (!budget.Spend(kRecordNanos)) break;
  }
  return texts_.empty();
}

bool SeriesMerger::Run(Reply& reply, Budget& budget) {
  if (!groups_ && !list_) {
    const bool is_map = request_.reads_samples() && reply.resp3();
    list_ = is_map                     ? reply.DeferMap()
            : request_.reads_samples() ? reply.DeferArray()
                                       : reply.DeferSet();
  }
  while (status_.ok() && !heap_.empty()) {
    std::ranges::pop_heap(heap_, IsLater);
    SeriesReader& reader = *heap_.back();
    heap_.pop_back();
    // The source and the target of a key-by-key move may both have seen the key.
    if (last_key_ != reader.key()) status_ = Take(reader, reply);
    if (readers_.size() > 1) last_key_ = reader.key();
    const bool has_time = budget.Spend(kRecordNanos + std::ssize(reader.payload()) / 8);
    PushIfMore(reader);
    if (!has_time && status_.ok()) return false;
  }
  if (!status_.ok()) return true;
  if (groups_) return groups_->Write(reply, budget);
  if (!WriteTexts(reply, budget)) return false;
  reply.Finish(*list_, listed_);
  return true;
}

}  // namespace slotmesh::node::search
