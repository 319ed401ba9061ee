#include "admin/backup/replay_log.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "admin/repository/marks.h"
#include "node/persist/aof_commands.h"
#include "node/replication/stream_tap.h"
#include "node/resp/request_text.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {

ReplayLog::ReplayLog(const backup::Base& base, std::optional<int64_t> until_ms)
    : until_ms_(until_ms),
      state_(base.manifest.state),
      offset_(base.name.position.offset),
      database_(StrCat(std::max(base.manifest.database, 0))) {
  node::AppendRequest(unmarked_, {"SELECT", database_});
}

// The tool has no command table, so it knows these few commands by their names.
void ReplayLog::Translate(node::Args words, std::string_view command) {
  const auto is = [&](std::string_view name) { return EqualsIgnoreCase(words[0], name); };
  if (is("ping") || is("replconf") || is("publish") || is("spublish")) return;
  if (is("select") && words.size() == 2) {
    database_ = words[1];
  } else {
    has_unmarked_writes_ = true;
  }
  if (!is("flushall") || !state_.clustered) {
    unmarked_ += command;
    return;
  }
  // On a cluster node, FLUSHALL spares the whole databases.
  for (int i = 0; i < state_.ordinary_databases; ++i) {
    node::AppendRequest(unmarked_, {"SELECT", StrCat(i)});
    node::AppendRequest(unmarked_, {"FLUSHDB"});
  }
  node::AppendRequest(unmarked_, {"SELECT", database_});
}

std::optional<std::string> ReplayLog::Take(const backup::ShardLog::Step& step,
                                           std::string_view bytes) {
  const backup::Segment& segment = step.segment;
  const uint64_t end = std::min(step.limit, segment.end);
  if (bytes.size() != segment.end - segment.begin) return std::nullopt;
  std::string file;
  if (ended_ || end <= offset_) return file;
  if (offset_ < segment.begin) return std::nullopt;
  bytes = bytes.substr(offset_ - segment.begin, end - offset_);
  offset_ = end;
  node::AofCommands commands(bytes, 0);
  std::vector<std::string_view> words;
  for (size_t begin = 0; begin < bytes.size(); begin = commands.position()) {
    if (commands.Next(&words) != node::AofCommands::Step::kCommand || words.empty())
      return std::nullopt;
    const std::optional<backup::Mark> mark =
        node::IsMark(words) ? backup::Mark::Parse(words[1]) : std::nullopt;
    ended_ =
        !step.precedes_cut && mark.has_value() && until_ms_.has_value() && mark->ms > *until_ms_;
    if (ended_) break;
    Translate(words, bytes.substr(begin, commands.position() - begin));
    if (!mark.has_value() && until_ms_.has_value()) continue;
    file += unmarked_;
    unmarked_.clear();
    has_writes_ = has_writes_ || has_unmarked_writes_;
  }
  return file;
}

}  // namespace slotmesh::admin
