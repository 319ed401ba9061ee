#include "admin/backup/replay_log.h"

#include <map>
#include <random>
#include <string>
#include <vector>

#include "admin/repository/marks.h"
#include "gtest/gtest.h"
#include "node/resp/request_text.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

std::string Request(node::Args words) {
  std::string request;
  node::AppendRequest(request, words);
  return request;
}

// Writes and marks at random, which two copies of the shard have uploaded in their own segments.
struct RecordedStream {
  explicit RecordedStream(uint64_t seed) {
    std::mt19937_64 random(seed);
    backup::Mark mark{.shard = backup::kStandaloneShard, .run = {0, 0, 1}};
    const backup::ShardState state{.shard = mark.shard};
    objects.bases.push_back({{{mark.run, 0}, 1}, {.state = state}});
    std::string writes;
    size_t uploaded[2] = {};
    for (mark.ms = 1; mark.ms < 200; mark.ms += static_cast<int64_t>(random() % 4)) {
      mark.state = bytes.empty() ? backup::ToJson(state) : "";
      bytes += Request({"PING", mark.Text()});
      writes_until[mark.ms] = writes;
      if (size_t& from = uploaded[random() % 2]; random() % 5 == 0) {
        for (auto& content :
             backup::SplitIntoSegments(std::string_view(bytes).substr(from), from)) {
          objects.segments.push_back(content.segment);
          objects.states.push_back({mark.run, content.states});
        }
        from = bytes.size();
      }
      for (uint64_t count = random() % 3; count > 0; --count) {
        const std::string write = Request({"SET", "key", StrCat(random())});
        bytes += write + Request({"PUBLISH", "channel", "slotmesh-mark"});
        writes += write;
      }
    }
  }

  std::string bytes;
  backup::ShardObjects objects{.shard = backup::kStandaloneShard};
  std::map<int64_t, std::string> writes_until;  // By the time of a mark.
};

TEST(ReplayLogTest, AMomentHasExactlyTheWritesBeforeItsLastMark) {
  for (uint64_t seed = 0; seed < 50; ++seed) {
    const RecordedStream stream(seed);
    const backup::ShardLog log(stream.objects);
    EXPECT_TRUE(log.Holes().empty());
    for (int64_t ms = 1; ms <= log.last_ms(); ++ms) {
      const backup::ShardLog::Cut cut = log.Find(ms).value_or(backup::ShardLog::Cut());
      ASSERT_NE(cut.base, nullptr) << seed << " " << ms;
      ReplayLog replay(*cut.base, ms);
      std::string file;
      for (const backup::ShardLog::Step& step : log.StepsOf(cut)) {
        file += replay
                    .Take(step, stream.bytes.substr(step.segment.begin,
                                                    step.segment.end - step.segment.begin))
                    .value_or("malformed");
      }
      const std::string wanted =
          Request({"SELECT", "0"}) + std::prev(stream.writes_until.upper_bound(ms))->second;
      // Several marks may have the last time, and not all of them are uploaded.
      ASSERT_EQ(file, ms < log.last_ms() ? wanted : wanted.substr(0, file.size()))
          << seed << " " << ms;
    }
  }
}

TEST(ReplayLogTest, AClustersFlushallSparesWholeDatabases) {
  const backup::Base base{
      .manifest = {.database = 1, .state = {.clustered = true, .ordinary_databases = 2}}};
  const std::string flush = Request({"flushall"});
  const std::string second = Request({"SELECT", "1"});
  EXPECT_EQ(ReplayLog(base, std::nullopt).Take({{.end = flush.size()}, UINT64_MAX}, flush),
            second + Request({"SELECT", "0"}) + Request({"FLUSHDB"}) + second +
                Request({"FLUSHDB"}) + second);
}

}  // namespace
}  // namespace slotmesh::admin
