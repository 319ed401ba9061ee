#include "node/search/execution/testing/test_shards.h"

#include <optional>
#include <random>
#include <utility>

#include "node/resp/reply_reader.h"
#include "node/resp/split_args.h"
#include "node/search/execution/evaluate.h"
#include "node/search/execution/merger.h"
#include "node/search/parser/definition_words.h"
#include "node/search/parser/request_parser.h"
#include "node/search/parser/word_reader.h"
#include "node/types/hash.h"
#include "slots/base/check.h"
#include "slots/base/status_macros.h"

namespace slotmesh::node::search {

TestShards::TestShards(size_t shards, bool sliced) : sliced_(sliced) {
  definition_ = std::make_shared<Definition>(*ParseDefinition({"i",
                                                               "SCHEMA",
                                                               "t",
                                                               "TEXT",
                                                               "SORTABLE",
                                                               "g",
                                                               "TAG",
                                                               "INDEXMISSING",
                                                               "n",
                                                               "NUMERIC",
                                                               "p",
                                                               "GEO",
                                                               "v",
                                                               "VECTOR",
                                                               "FLAT",
                                                               "6",
                                                               "TYPE",
                                                               "UINT8",
                                                               "DIM",
                                                               "2",
                                                               "DISTANCE_METRIC",
                                                               "L2"}));
  while (indexes_.size() < shards) indexes_.emplace_back(definition_);
}

void TestShards::Put(const std::string& key, const std::map<std::string, std::string>& fields) {
  auto* const hash = new Hash();
  for (const auto& [name, value] : fields) hash->Put(name, value, {}, {}, TypeSettings());
  entries_[key].reset(Entry::NewObject(key, hash, kNoExpiry), Entry::Free);
  const auto never = [] { return false; };
  Budget budget(never);
  indexes_[entries_.size() % indexes_.size()].Update(key, 0, entries_[key].get(), 0, budget);
}

void TestShards::PutRandom(uint64_t seed, size_t count) {
  std::mt19937_64 random(seed);
  const auto any = [&](Args texts) { return std::string(texts[random() % texts.size()]); };
  for (size_t i = 0; i < count; ++i) {
    std::map<std::string, std::string> fields = {
        {"t", any({"red", "Red shoes", "blue shoe", "running red red shoes", "blue hat"})},
        {"g", any({"a", "b", "a,b", "c,a"})},
        {"n", any({"0", "-0", "0.1", "1", "-3", "7", "1e30", "-1e30"})},
        {"p", any({"1,2", "1.01,2", "50,50"})},
        {"v", any({"aa", "ab", "ba", "cc", "az"})}};
    fields.erase(any({"t", "g", "n", "p", "v", "none"}));
    Put(StrCat(random() % 100, ":", i), fields);
  }
}

absl::StatusOr<Request> TestShards::Parse(std::string_view line) const {
  const std::optional<std::vector<std::string>> words = SplitArgs(line);
  if (!words || words->empty()) return absl::InvalidArgumentError("no request");
  const size_t kind =
      FindKeyword(words->front(), {"SEARCH", "AGGREGATE", "INFO", "HYBRID", "TAGVALS"}).value_or(0);
  return ParseRequest(static_cast<RequestKind>(kind),
                      std::vector<std::string_view>(words->begin(), words->end()), definition_,
                      &FindFunction, {.default_dialect = 2});
}

absl::StatusOr<std::vector<ShardResult>> TestShards::RunShards(const Request& request) {
  std::optional<TextStatistics> summed;
  if (indexes_.size() > 1 && NeedsStatistics(request)) {
    summed.emplace();
    for (const Index& index : indexes_) {
      const Snapshot snapshot(index, SnapshotNeeds(request, {}));
      ShardJob job(request, snapshot, {});
      RunInSlices([&](Budget& budget) { return job.CollectStatistics(budget); });
      CHECK(AddStatistics(EncodeStatistics(job.statistics()), &*summed));
    }
  }
  const auto find = [&](std::string_view key, const Query&) -> const Entry* {
    ++loads_;
    const auto found = entries_.find(std::string(key));
    return found == entries_.end() ? nullptr : found->second.get();
  };
  std::vector<ShardResult> results;
  for (const Index& index : indexes_) {
    const Snapshot snapshot(index, SnapshotNeeds(request, {}));
    ShardJob job(request, snapshot, {}, summed);
    if (indexes_.size() == 1) job.AssumeOnlyShard();
    RunInSlices([&](Budget& budget) { return job.Run(find, 0, budget); });
    for (const std::string& key : job.vanished_keys()) vanished_keys_.push_back(key);
    ASSIGN_OR_RETURN(results.emplace_back(), job.TakeResult());
  }
  return results;
}

std::string TestShards::Merge(const Request& request, std::vector<ShardResult> results) {
  OutputBuffer buffer;
  Reply reply(&buffer);
  Merger merger(request, std::move(results));
  RunInSlices([&](Budget& budget) { return merger.Run(reply, {}, budget); });
  ReplyReader reader;
  reader.Feed(buffer.ToString() + "+end\r\n");
  const ReplyValue value = reader.Next().value().value();
  CHECK(value.is_error() != merger.status().ok());
  CHECK(reader.Next().value().value().text == "end");
  std::string line = value.DebugString();
  std::erase(line, '"');
  return line;
}

std::string TestShards::Ask(std::string_view line) {
  const absl::StatusOr<Request> request = Parse(line);
  absl::StatusOr<std::vector<ShardResult>> results =
      request.ok() ? RunShards(*request) : request.status();
  if (!results.ok()) return StrCat("(error) ", results.status().message());
  return Merge(*request, *std::move(results));
}

void TestShards::RunInSlices(absl::FunctionRef<bool(Budget&)> step) {
  const auto is_over = [&] { return sliced_; };
  for (bool done = false; !done; ++slices_) {
    Budget budget(is_over, 0);
    done = step(budget);
  }
}

}  // namespace slotmesh::node::search
