#include "admin/repository/marks.h"

#include <algorithm>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "node/persist/aof_commands.h"
#include "node/replication/stream_tap.h"
#include "slots/base/strings.h"

namespace slotmesh::backup {

std::optional<Mark> Mark::Parse(std::string_view text) {
  constexpr size_t kWordsBeforeState = 6;
  absl::string_view rest = ToAbsl(text);
  if (!absl::ConsumePrefix(&rest, ToAbsl(node::kStreamMarkPrefix))) return std::nullopt;
  const std::vector<absl::string_view> words =
      absl::StrSplit(rest, absl::MaxSplits(' ', kWordsBeforeState));
  if (words.size() < kWordsBeforeState || !IsShardName(ToStd(words[0]))) return std::nullopt;
  const std::optional<RunId> run = RunId::Parse(ToStd(words[1]));
  const std::optional<int64_t> ms = TimeOfName(ToStd(words[2]));
  const std::optional<int64_t> restorable_ms = TimeOfName(ToStd(words[4]));
  const std::optional<int64_t> base_ms = TimeOfName(ToStd(words[5]));
  uint64_t stored = 0;
  if (!run || !ms || !restorable_ms || !base_ms || !absl::SimpleAtoi(words[3], &stored)) {
    return std::nullopt;
  }
  absl::string_view state = words.size() > kWordsBeforeState ? words.back() : "";
  const bool repeats = absl::ConsumePrefix(&state, "=");
  return Mark{std::string(words[0]), *run,   *ms, stored, *restorable_ms, *base_ms,
              std::string(state),    repeats};
}

std::string Mark::Text() const {
  return StrCat(node::kStreamMarkPrefix, shard, " ", run.Text(), " ", ms, " ", stored, " ",
                restorable_ms, " ", base_ms, state.empty() && !repeats ? "" : " ",
                repeats ? "=" : "", state);
}

std::vector<SegmentContent> SplitIntoSegments(std::string_view bytes, uint64_t offset) {
  std::vector<SegmentContent> segments;
  node::AofCommands commands(bytes, 0);
  std::vector<std::string_view> words;
  while (commands.Next(&words) == node::AofCommands::Step::kCommand) {
    const std::optional<Mark> mark = node::IsMark(words) ? Mark::Parse(words[1]) : std::nullopt;
    if (!mark.has_value()) continue;
    // The writes between two runs belong to the later one, whose primary has them all.
    if (segments.empty() || segments.back().segment.run != mark->run) {
      const uint64_t begin = segments.empty() ? offset : segments.back().segment.end;
      segments.push_back({mark->shard, {.run = mark->run, .begin = begin, .first_ms = mark->ms}});
    }
    SegmentContent& last = segments.back();
    last.segment.end = offset + commands.position();
    last.segment.last_ms = std::max(last.segment.last_ms, mark->ms);
    last.bytes = bytes.substr(last.segment.begin - offset, last.segment.end - last.segment.begin);
    auto state = mark->state.empty() ? std::nullopt : FromJson<ShardState>(mark->state);
    if (!state.has_value()) continue;
    last.recorder = state->recorder;
    if (mark->repeats) continue;
    last.states.push_back({last.segment.end, mark->ms, *std::move(state)});
    last.segment.has_states = true;
  }
  return segments;
}

}  // namespace slotmesh::backup
