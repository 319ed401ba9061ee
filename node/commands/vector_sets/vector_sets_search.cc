// VSIM: the elements of a vector set that are nearest to a vector.
#include <algorithm>
#include <cmath>
#include <optional>
#include <string_view>
#include <vector>

#include "node/commands/vector_sets/vector_sets_handlers.h"
#include "node/commands/vector_sets/vector_words.h"
#include "node/types/vector_filter.h"

namespace slotmesh::node {
namespace {

struct VSimRequest {
  bool with_scores = false;
  bool with_attributes = false;
  bool look_at_all = false;
  int64_t count = 10;
  int64_t effort = 100;
  double distance_max = 2;  // In scores, so that 1 is the farthest.
  std::optional<VectorFilter> filter;
  int64_t filter_effort = 0;  // 0: as many as a hundred times the count.
};

// ELE element | vector, from word *at on. Nothing, with the error replied, if there is none or it
// does not fit the set.
std::optional<VectorSet::Coded> ParseQuery(CommandContext& ctx, Args args, size_t* at,
                                           const VectorSet& set) {
  if (EqualsIgnoreCase(args[*at], "ELE")) {
    const VectorNode* const node = set.Find(args[*at + 1]);
    *at += 2;
    if (node != nullptr) return set.EncodeReduced(set.Decode(*node));
    ctx.reply().Error("ERR element not found in set");
    return std::nullopt;
  }
  const std::vector<float> vector = ParseVector(args, at);
  if (vector.empty()) {
    ctx.reply().Error(kInvalidVector);
  } else if (vector.size() == set.given_dimensions()) {
    return set.Encode(vector);
  } else if (vector.size() == set.shape().dimensions) {
    return set.EncodeReduced(vector);  // Whoever asks has reduced it, or got it from VEMB.
  } else if (set.reduced_from() > 0) {
    ReplyReductionMismatch(ctx, vector.size(), set.reduced_from());
  } else {
    ReplyDimensionMismatch(ctx, vector.size(), set.shape().dimensions);
  }
  return std::nullopt;
}

bool ParseFilter(CommandContext& ctx, std::string_view text, VSimRequest* request) {
  absl::StatusOr<VectorFilter> filter = VectorFilter::Parse(text);
  if (!filter.ok()) {
    ctx.reply().Error(filter.status());
    return false;
  }
  request->filter = *std::move(filter);
  return true;
}

bool ParseDistance(CommandContext& ctx, std::string_view word, VSimRequest* request) {
  const std::optional<double> distance = ParseDouble(word);
  if (!distance || !(*distance > 0)) {
    ctx.reply().Error("ERR invalid EPSILON");
    return false;
  }
  request->distance_max = *distance;
  return true;
}

// An option that has a value. Nothing if it is none.
std::optional<bool> ParseValue(CommandContext& ctx, std::string_view option, std::string_view value,
                               VSimRequest* request) {
  if (EqualsIgnoreCase(option, "COUNT")) {
    return IntegerInOrReply(ctx, value, 1, INT64_MAX, "ERR invalid COUNT", &request->count);
  }
  if (EqualsIgnoreCase(option, "EF")) {
    return IntegerInOrReply(ctx, value, 1, kEffortMax, "ERR invalid EF", &request->effort);
  }
  if (EqualsIgnoreCase(option, "FILTER-EF")) {
    return IntegerInOrReply(ctx, value, 1, INT64_MAX, "ERR invalid FILTER-EF",
                            &request->filter_effort);
  }
  if (EqualsIgnoreCase(option, "EPSILON")) return ParseDistance(ctx, value, request);
  if (EqualsIgnoreCase(option, "FILTER")) return ParseFilter(ctx, value, request);
  return std::nullopt;
}

bool ParseVSimOptions(CommandContext& ctx, Args args, VSimRequest* request) {
  for (size_t at = 0; at < args.size(); ++at) {
    if (EqualsIgnoreCase(args[at], "WITHSCORES")) {
      request->with_scores = true;
    } else if (EqualsIgnoreCase(args[at], "WITHATTRIBS")) {
      request->with_attributes = true;
    } else if (EqualsIgnoreCase(args[at], "TRUTH")) {
      request->look_at_all = true;
    } else if (!EqualsIgnoreCase(args[at], "NOTHREAD")) {  // There is none in any case.
      const std::optional<bool> parsed =
          at + 1 < args.size() ? ParseValue(ctx, args[at], args[at + 1], request) : std::nullopt;
      if (!parsed) ctx.reply().Error("ERR syntax error in VSIM command");
      if (!parsed || !*parsed) return false;
      ++at;
    }
  }
  return true;
}

std::vector<VectorGraph::Hit> Search(const VectorSet& set, const VectorSet::Coded& query,
                                     const VSimRequest& request) {
  const size_t count = std::min<uint64_t>(request.count, set.size());
  const auto accepts = [&](const VectorNode& node) {
    return request.filter->Accepts(node.attributes());
  };
  constexpr size_t kAskedPerElement = 100;
  const VectorGraph::Filter filter = {.accepts = accepts,
                                      .asked_max = request.filter_effort > 0
                                                       ? static_cast<size_t>(request.filter_effort)
                                                       : kAskedPerElement * count};
  const VectorGraph::Filter* const wanted = request.filter ? &filter : nullptr;
  std::vector<VectorGraph::Hit> hits =
      request.look_at_all
          ? set.graph().NearestOfAll(query.view(), count, wanted)
          : set.graph().Nearest(query.view(), std::max<size_t>(count, request.effort), wanted);
  if (hits.size() > count) hits.resize(count);
  while (!hits.empty() && 1 - VectorScore(hits.back().distance) > request.distance_max) {
    hits.pop_back();
  }
  return hits;
}

void ReplyHits(Reply& reply, const VectorSet& set, const std::vector<VectorGraph::Hit>& hits,
               const VSimRequest& request) {
  const bool both = request.with_scores && request.with_attributes;
  if (request.with_scores || request.with_attributes) {
    reply.resp3() ? reply.Map(hits.size()) : reply.Array(hits.size() * (both ? 3 : 2));
  } else {
    reply.Array(hits.size());
  }
  for (const VectorGraph::Hit& hit : hits) {
    const VectorNode& node = set.graph().at(hit.number);
    reply.Bulk(set.NameOf(node));
    if (both && reply.resp3()) reply.Array(2);
    if (request.with_scores) reply.Double(VectorScore(hit.distance));
    if (!request.with_attributes) continue;
    node.attributes().empty() ? reply.Null() : reply.Bulk(node.attributes());
  }
}

}  // namespace

// VSIM key (ELE element | vector) [option ...]: the nearest first.
void VSim(CommandContext& ctx, Args args) {
  const VectorSet* set;
  if (!FindObject(ctx, ctx.Key(1), &set)) return;
  if (set == nullptr) return ctx.reply().EmptyArray();
  size_t at = 2;
  const std::optional<VectorSet::Coded> query = ParseQuery(ctx, args, &at, *set);
  if (!query) return;
  VSimRequest request;
  if (!ParseVSimOptions(ctx, args.subspan(at), &request)) return;
  ReplyHits(ctx.reply(), *set, Search(*set, *query, request), request);
}

}  // namespace slotmesh::node
