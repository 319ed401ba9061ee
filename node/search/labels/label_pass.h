// This node's work for one call of a query by label: it writes a record for each matching series of
// the slots that it serves.
//
// The pass takes no snapshot. It visits the keys in their order, and reads each series in one
// piece, so a series that matches throughout is found once. Each slice checks again that the node
// serves the slots, and otherwise reports an interruption.
//
// In a key-by-key move, the source answers before the target. A key that travels meanwhile may be
// in both results, and the merger drops the repeat. Engine thread only.
#ifndef SLOTMESH_NODE_SEARCH_LABELS_LABEL_PASS_H_
#define SLOTMESH_NODE_SEARCH_LABELS_LABEL_PASS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "node/commands/timeseries/label_request.h"
#include "node/commands/timeseries/series_lookup.h"
#include "node/search/cluster/pass.h"
#include "node/search/cluster/shard_service.h"
#include "node/search/labels/live_labels.h"
#include "node/search/labels/series_records.h"

namespace slotmesh::node::search {

// A request as it is parsed from QueryCall::words. The first word has two bytes: the LabelCommand,
// and the client's Protocol. The client's words follow. It borrows the call.
class SeriesCall {
 public:
  static std::string FirstWord(timeseries::LabelCommand command, Protocol protocol);

  // `name` is the command's, for errors.
  SeriesCall(const QueryCall& query_call, std::string_view name);
  SeriesCall(const SeriesCall&) = delete;
  SeriesCall& operator=(const SeriesCall&) = delete;

  const QueryCall& query_call() const { return query_call_; }
  Protocol protocol() const { return protocol_; }
  const absl::StatusOr<timeseries::LabelRequest>& request() const { return request_; }

 private:
  absl::StatusOr<timeseries::LabelRequest> Parse(std::string_view name);

  const QueryCall& query_call_;
  const std::vector<std::string_view> words_;
  Protocol protocol_ = Protocol::kResp2;
  const absl::StatusOr<timeseries::LabelRequest> request_;
};

class LabelPass : public Pass {
 public:
  // The references must outlive the pass.
  struct Input {
    const SearchContext& context;
    LiveLabels& labels;
    const SeriesCall& call;
    // Null on a standalone node, which serves everything.
    const Assignment* assignment;
    ScheduledTask* task = nullptr;  // As in Pass.
    // No other result is merged with this one, so the pass serves all its slots or none. Its
    // answer does not list them.
    bool is_only_pass = false;
  };

  explicit LabelPass(const Input& input)
      : Pass(input.task), in_(input), reply_(&payload_, input.call.protocol()) {}

  bool Run(Budget& budget) override;
  std::string_view DescribeWait() const override;
  size_t MemoryUsage() const override {
    return sizeof(*this) + records_.bytes() + MemoryOf(answer_.parts);
  }

 private:
  enum class Phase : uint8_t { kNew, kIndexing, kReading, kAwaitingReplicas };

  const timeseries::LabelRequest& request() const { return *in_.call.request(); }
  // REQUIRES: an assignment.
  const slots::SlotSet& served() const {
    return in_.is_only_pass ? in_.assignment->slots : answer_.served;
  }
  // Each returns the answer with which the pass must end instead, if any.
  std::optional<Answer> CheckCall() const;
  std::optional<Answer> CheckSlots();
  // Returns true at the end.
  absl::StatusOr<bool> Read(const LabelIndex& index, Budget& budget);
  // These write the payload. They return false if the series has no record.
  absl::StatusOr<bool> WritePayload(const timeseries::StoredSeries& stored, Budget& budget);
  absl::StatusOr<bool> WriteRange(const timeseries::StoredSeries& stored);
  absl::StatusOr<bool> WriteForGroup(const timeseries::StoredSeries& stored);
  void WriteHead(const timeseries::StoredSeries& stored, size_t further_items);

  const Input in_;
  Phase phase_ = Phase::kNew;
  std::optional<std::string> last_key_;  // Of the previous slice.
  OutputBuffer payload_;
  Reply reply_;
  SeriesWriter records_;
  uint64_t seen_offset_ = 0;  // The answer depends on the writes up to this offset.
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_LABELS_LABEL_PASS_H_
