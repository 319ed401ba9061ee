#include "node/search/labels/series_groups.h"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <limits>

#include "absl/strings/str_join.h"
#include "node/commands/timeseries/sample_replies.h"
#include "node/search/labels/series_records.h"
#include "slots/base/strings.h"

namespace slotmesh::node::search {
namespace {

using timeseries::Aggregator;
using timeseries::Sample;

constexpr std::string_view kReducerLabel = "__reducer__";
constexpr std::string_view kSourcesLabel = "__source__";

}  // namespace

bool SeriesGroups::Add(std::string_view key, std::string_view payload) {
  const std::optional<std::string_view> value = TakeItem(&payload);
  if (!value || payload.size() % sizeof(Sample) != 0) return false;
  auto found = groups_.find(*value);
  if (found == groups_.end()) {
    found = groups_.emplace(*value, Group()).first;
    bytes_ += sizeof(*found) + value->size();
  }
  found->second.keys.emplace_back(key);
  std::vector<Sample>& samples = found->second.series.emplace_back(payload.size() / sizeof(Sample));
  payload.copy(reinterpret_cast<char*>(samples.data()), payload.size());
  bytes_ +=
      sizeof(std::string) + key.size() + sizeof(std::vector<timeseries::Sample>) + payload.size();
  return true;
}

// RESP2 has the reducer and the keys as two further labels.
void SeriesGroups::WriteLabels(Reply& reply, std::string_view value, const Group& group) const {
  const auto& [label, reducer] = *request_.grouping;
  const std::string_view all[] = {label, kReducerLabel, kSourcesLabel};
  const Args names =
      request_.with_labels ? Args(all).first(reply.resp3() ? 1 : 3) : request_.selected_labels;
  timeseries::ReplyLabelCount(reply, names.size());
  for (const std::string_view name : names) {
    std::optional<std::string> text;
    if (name == kSourcesLabel) text = absl::StrJoin(group.keys, ",");
    if (name == kReducerLabel) text = NameOf(reducer);
    if (name == label) text = value;
    timeseries::ReplyLabel(reply, name, text);
  }
}

void SeriesGroups::BeginGroup(Reply& reply, std::string_view value, const Group& group) {
  if (!reply.resp3()) reply.Array(3);
  reply.Bulk(StrCat(request_.grouping->label, "=", value));
  if (reply.resp3()) reply.Array(4);
  WriteLabels(reply, value, group);
  if (reply.resp3()) {
    reply.Map(1);
    reply.Bulk("reducers");
    reply.BulkStrings({NameOf(request_.grouping->reducer)});
    reply.Map(1);
    reply.Bulk("sources");
    reply.Array(group.keys.size());
    for (const std::string& key : group.keys) reply.Bulk(key);
  }
  rows_array_ = reply.DeferArray();
  rows_ = 0;
  heap_.clear();
  for (size_t series = 0; series < group.series.size(); ++series) PushHead(group, series, 0);
}

void SeriesGroups::PushHead(const Group& group, size_t series, size_t position) {
  if (position == group.series[series].size()) return;
  const timeseries::Timestamp time = group.series[series][position].time;
  const bool ascends = request_.range.query.order == timeseries::Order::kAscending;
  heap_.push_back({{ascends ? time : ~time, series}, position});
  std::ranges::push_heap(heap_, std::greater(), &Head::rank);
}

void SeriesGroups::WriteRow(Reply& reply, const Group& group, Budget& budget) {
  constexpr int64_t kHeadNanos = 50;
  timeseries::Accumulator accumulator = {.aggregator = request_.grouping->reducer};
  const timeseries::Timestamp rank = heap_.front().rank.first;
  Sample sample = {};
  while (!heap_.empty() && heap_.front().rank.first == rank) {
    std::ranges::pop_heap(heap_, std::greater(), &Head::rank);
    const Head head = heap_.back();
    heap_.pop_back();
    sample = group.series[head.rank.second][head.position];
    if (accumulator.count == 0 && std::isfinite(sample.value)) accumulator.origin = sample.value;
    accumulator.Add({&sample, 1});
    PushHead(group, head.rank.second, head.position + 1);
    budget.Spend(kHeadNanos);
  }
  // Unlike that of a bucket, a group's sum of no numbers is NaN.
  const bool is_nan = accumulator.count == 0 && accumulator.aggregator == Aggregator::kSum;
  sample.value = is_nan ? std::numeric_limits<double>::quiet_NaN() : accumulator.Result();
  timeseries::ReplySample(reply, sample);
}

bool SeriesGroups::Write(Reply& reply, Budget& budget) {
  constexpr int64_t kGroupNanos = 500;
  if (!std::exchange(has_begun_, true))
    reply.resp3() ? reply.Map(groups_.size()) : reply.Array(groups_.size());
  while (!groups_.empty()) {
    const auto& [value, group] = *groups_.begin();
    if (!rows_array_) BeginGroup(reply, value, group);
    while (!heap_.empty() && rows_ < request_.range.query.rows_max) {
      WriteRow(reply, group, budget);
      ++rows_;
      if (budget.ended()) return false;
    }
    reply.Finish(*std::exchange(rows_array_, std::nullopt), rows_);
    groups_.erase(groups_.begin());
    if (!budget.Spend(kGroupNanos)) break;
  }
  return groups_.empty();
}

}  // namespace slotmesh::node::search
