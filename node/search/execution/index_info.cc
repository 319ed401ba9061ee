#include "node/search/execution/index_info.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <string>
#include <utility>
#include <vector>

#include "node/resp/args.h"
#include "node/search/parser/limits.h"
#include "node/search/parser/schema.h"

namespace slotmesh::node::search {
namespace {

// A map that counts its entries, and ends with its scope.
class InfoMap {
 public:
  explicit InfoMap(Reply& reply)
      : reply_(reply), deferred_(reply.resp3() ? reply.DeferMap() : reply.DeferArray()) {}
  InfoMap(const InfoMap&) = delete;
  InfoMap& operator=(const InfoMap&) = delete;
  ~InfoMap() { reply_.Finish(deferred_, reply_.resp3() ? elements_ / 2 : elements_); }

  // The caller writes the value.
  Reply& operator[](std::string_view name) {
    elements_ += 2;
    reply_.Simple(name);
    return reply_;
  }
  void Count(std::string_view name, uint64_t count) {
    (*this)[name].Integer(static_cast<int64_t>(count));
  }
  void Texts(std::string_view name, const std::vector<std::string>& texts) {
    (*this)[name].Array(texts.size());
    for (const std::string& text : texts) reply_.Bulk(text);
  }
  void ZeroCounts(Args names) {
    for (const std::string_view name : names) Count(name, 0);
  }
  void ZeroNumbers(Args names) {
    for (const std::string_view name : names) (*this)[name].Double(0);
  }
  // RESP2 has the flags among the entries.
  void Flags(Args flags) {
    if (reply_.resp3()) {
      (*this)["flags"].Array(flags.size());
    } else {
      elements_ += flags.size();
    }
    for (const std::string_view flag : flags) reply_.Simple(flag);
  }

 private:
  Reply& reply_;
  const Reply::Deferred deferred_;
  size_t elements_ = 0;
};

struct SummedStats : IndexStats {
  double bytes = 0;
  IndexStatus status = {.idle_ms = INT64_MAX};
};

// Reads the second record of WriteIndexStats(). An older version sends none, and answers only once
// its index is complete.
void AddStatus(ResultReader& reader, IndexStatus& sum) {
  std::array<Cell, 3> record;
  reader.Next(absl::MakeSpan(record));
  const auto& [keys, pending_keys, idle_ms] = record;
  sum.keys += ToCount(keys).value_or(0);
  sum.pending_keys += ToCount(pending_keys).value_or(0);
  sum.idle_ms = std::min(sum.idle_ms, static_cast<int64_t>(ToCount(idle_ms).value_or(0)));
}

SummedStats SumStats(absl::Span<ResultReader> readers) {
  SummedStats sum;
  for (ResultReader& reader : readers) {
    sum.documents += reader.matches();
    // The first record of WriteIndexStats(). It stays null if it is missing.
    std::array<Cell, 7> record;
    reader.Next(absl::MakeSpan(record));
    const auto& [bytes, terms, records, unlinked, failures, error, error_key] = record;
    sum.bytes += bytes.number;
    sum.terms += ToCount(terms).value_or(0);
    sum.records += ToCount(records).value_or(0);
    sum.unlinked_vectors += ToCount(unlinked).value_or(0);
    sum.failures += ToCount(failures).value_or(0);
    // Errors have no times. The greatest key wins, so the order of the answers does not matter.
    if (!error.text.empty() && error_key.text >= sum.last_error_key) {
      sum.last_error = error.text;
      sum.last_error_key = error_key.text;
    }
    AddStatus(reader, sum.status);
  }
  return sum;
}

void DescribeKeys(const Definition& definition, Reply& reply) {
  InfoMap map(reply);
  map["key_type"].Simple(definition.on_json ? "JSON" : "HASH");
  map.Texts("prefixes", definition.prefixes);
  if (!definition.filter.empty()) map["filter"].Bulk(definition.filter);
  if (definition.language != Definition().language)
    map["default_language"].Simple(definition.language);
  map["default_score"].Double(definition.default_score);
  if (!definition.score_field.empty()) map["score_field"].Bulk(definition.score_field);
  map["indexes_all"].Simple("false");
  // RediSearch omits this, although it decides whether the documents last.
  if (definition.temporary_seconds != 0) map.Count("temporary", definition.temporary_seconds);
}

void DescribeVectors(const VectorOptions& vector, InfoMap& map) {
  map["algorithm"].Simple(KeywordOf(vector.algorithm));
  map["data_type"].Simple(KeywordOf(vector.element));
  map.Count("dim", vector.dimensions);
  map["distance_metric"].Simple(KeywordOf(vector.metric));
  if (vector.algorithm != VectorOptions::Algorithm::kHnsw) return;
  map.Count("M", vector.links);
  map.Count("ef_construction", vector.ef_construction);
  // RediSearch 8.0 omits these two, but an import needs them.
  if (vector.ef_runtime != VectorOptions().ef_runtime) map.Count("ef_runtime", vector.ef_runtime);
  if (vector.epsilon != VectorOptions().epsilon) map["epsilon"].Double(vector.epsilon);
}

void DescribeField(const Field& field, Reply& reply) {
  InfoMap map(reply);
  map["identifier"].Bulk(field.identifier);
  map["attribute"].Bulk(field.name);
  map["type"].Simple(KeywordOf(field.type));
  if (field.type == FieldType::kText) map["WEIGHT"].Double(field.weight);
  if (field.type == FieldType::kTag)
    map["SEPARATOR"].Bulk({&field.separator, field.separator == '\0' ? 0U : 1U});
  if (field.type == FieldType::kVector) DescribeVectors(field.vector, map);
  map.Flags(FlagsOf(field));
}

void DescribeSizes(const SummedStats& sum, InfoMap& map) {
  map.Count("num_docs", sum.documents);
  map.Count("max_doc_id", sum.documents);
  map.Count("num_terms", sum.terms);
  map.Count("num_records", sum.records);
  map.ZeroNumbers({"inverted_sz_mb", "vector_index_sz_mb"});
  map.Count("total_inverted_index_blocks", 0);
  map.ZeroNumbers({"offset_vectors_sz_mb", "doc_table_size_mb", "sortable_values_size_mb",
                   "key_table_size_mb", "tag_overhead_sz_mb", "text_overhead_sz_mb"});
  map["total_index_memory_sz_mb"].Double(std::round(100 * sum.bytes / (1 << 20)) / 100);
  map["geoshapes_sz_mb"].Double(0);
  map["records_per_doc_avg"].Double(sum.documents == 0 ? 0
                                                       : static_cast<double>(sum.records) /
                                                             static_cast<double>(sum.documents));
  map.ZeroNumbers({"bytes_per_record_avg", "offsets_per_term_avg", "offset_bits_per_record_avg"});
}

void DescribeProgress(const IndexStatus& status, InfoMap& map) {
  const auto pending = static_cast<double>(status.pending_keys);
  map.Count("indexing", pending > 0 ? 1 : 0);
  // Despite its name, it is a fraction.
  map["percent_indexed"].Double(1 - pending / std::max({1.0, pending, 1.0 * status.keys}));
}

void DescribeCursors(const CursorCounts& cursors, Reply& reply) {
  InfoMap map(reply);
  map.Count("global_idle", cursors.of_node);  // A read never pauses, so all cursors are idle.
  map.Count("global_total", cursors.of_node);
  map.Count("index_capacity", kCursorsOfIndexMax);
  map.Count("index_total", cursors.of_index);
}

void DescribeErrors(const SummedStats& sum, Reply& reply) {
  InfoMap map(reply);
  map.Count("indexing failures", sum.failures);
  map["last indexing error"].Simple(sum.last_error.empty() ? "N/A" : sum.last_error);
  map["last indexing error key"].Bulk(sum.last_error.empty() ? "N/A" : sum.last_error_key);
  map["background indexing status"].Simple("OK");
}

}  // namespace

void WriteIndexStats(const Index& index, const IndexStatus& status, ResultWriter& writer) {
  const IndexStats stats = index.Stats();
  writer.Add({Cell::Count(index.MemoryUsage()), Cell::Count(stats.terms),
              Cell::Count(stats.records), Cell::Count(stats.unlinked_vectors),
              Cell::Count(stats.failures), Cell::Text(stats.last_error),
              Cell::Text(stats.last_error_key)});
  writer.Add(
      {Cell::Count(status.keys), Cell::Count(status.pending_keys), Cell::Count(status.idle_ms)});
}

int64_t ShortestIdleMillis(std::vector<ShardResult> results) {
  FirstError error;
  std::vector<ResultReader> readers;
  readers.reserve(results.size());
  for (ShardResult& result : results) readers.emplace_back(std::move(result), error);
  const int64_t idle_ms = SumStats(absl::MakeSpan(readers)).status.idle_ms;
  return error.ok() && !readers.empty() ? idle_ms : 0;
}

void ReplyWithInfo(const Definition& definition, absl::Span<ResultReader> readers,
                   const CursorCounts& cursors, Reply& reply) {
  const SummedStats sum = SumStats(readers);
  InfoMap map(reply);
  map["index_name"].Bulk(definition.name);
  const std::vector<std::string_view> options = FlagsOf(definition);
  map["index_options"].Array(options.size());
  for (const std::string_view option : options) reply.Simple(option);
  DescribeKeys(definition, map["index_definition"]);
  map["attributes"].Array(definition.fields.size());
  for (const Field& field : definition.fields) DescribeField(field, reply);
  DescribeSizes(sum, map);
  map.Count("hash_indexing_failures", sum.failures);
  map["total_indexing_time"].Double(0);
  DescribeProgress(sum.status, map);
  map.ZeroCounts({"number_of_uses", "cleaning"});
  InfoMap(map["gc_stats"])
      .ZeroNumbers({"bytes_collected", "total_ms_run", "total_cycles", "average_cycle_time_ms",
                    "last_run_time_ms", "gc_numeric_trees_missed", "gc_blocks_denied"});
  DescribeCursors(cursors, map["cursor_stats"]);
  if (definition.stop_words) map.Texts("stopwords_list", *definition.stop_words);
  InfoMap(map["dialect_stats"]).ZeroCounts({"dialect_1", "dialect_2", "dialect_3", "dialect_4"});
  DescribeErrors(sum, map["Index Errors"]);
  map["field statistics"].EmptyArray();
  map.Count("unlinked_vectors", sum.unlinked_vectors);
}

}  // namespace slotmesh::node::search
