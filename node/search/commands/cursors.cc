#include "node/search/commands/cursors.h"

#include <algorithm>
#include <iterator>
#include <vector>

#include "node/search/execution/row_reply.h"
#include "node/search/indexes/memory_of.h"
#include "node/search/parser/limits.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node::search {
namespace {

constexpr int64_t kCursorSweepNanos = 1'000'000'000;

}  // namespace

struct Cursors::Cursor {
  Cursor(Cursors& cursors, std::shared_ptr<LiveIndex> own_index, Coordinator::CursorRows result)
      : index(std::move(own_index)),
        options(*result.request.cursor),
        request(std::move(result.request)),
        rows(std::move(result.rows), error),
        memory(cursors.context_.query_memory, &cursors) {
    // Only the columns are needed from here on, and the rest may be large.
    request.query = {};
    request.steps = {};
  }

  const std::shared_ptr<LiveIndex> index;
  const LiveIndex::Use use{index};
  CursorOptions options;
  Request request;
  FirstError error;  // It stays OK, because this node has written the rows.
  ResultReader rows;
  QueryMemory::Account memory;
  int64_t read_ns = 0;
};

Cursors::Cursors(const SearchContext& context)
    : ScheduledTask(context.scheduler, Lane::kQueries), context_(context) {}

Cursors::~Cursors() = default;

size_t Cursors::CountOf(const LiveIndex& index) const {
  return std::distance(cursors_.lower_bound({&index, 0}),
                       cursors_.upper_bound({&index, UINT64_MAX}));
}

void Cursors::Open(std::shared_ptr<LiveIndex> index, Coordinator::CursorRows result, Reply& reply) {
  if (CountOf(*index) >= kCursorsOfIndexMax) {
    return reply.Error(StrCat("ERR Too many cursors on this index: the limit is ",
                              kCursorsOfIndexMax, ". Read them to the end, or use FT.CURSOR DEL"));
  }
  // A random id matches no cursor of another node or an earlier process. Lua and JavaScript print
  // numbers of this size exactly.
  constexpr uint64_t kIdsMax = 10'000'000'000'000;
  Key key;
  do {
    key = {index.get(), 1 + context_.engine.random() % kIdsMax};
  } while (cursors_.contains(key));
  auto& cursor = cursors_[key] =
      std::make_unique<Cursor>(*this, std::move(index), std::move(result));
  WriteRows(*cursor, reply);
  EndRead(key, reply);
}

void Cursors::Read(const LiveIndex& index, uint64_t id, uint64_t count, Reply& reply) {
  const auto found = cursors_.find({&index, id});
  if (found == cursors_.end() || IsLost(*found->second)) {
    // Clients look for the first three words.
    return reply.Error(StrCat("ERR Cursor not found, id: ", id,
                              ". It was opened on another node, has ended, was idle for too long, "
                              "or exceeded search-max-query-memory"));
  }
  if (count != 0) found->second->options.count = count;
  WriteRows(*found->second, reply);
  EndRead({&index, id}, reply);
}

bool Cursors::Close(const LiveIndex& index, uint64_t id) {
  const auto closed = cursors_.extract({&index, id});
  return !closed.empty() && !IsLost(*closed.mapped());
}

void Cursors::WriteRows(Cursor& cursor, Reply& reply) {
  const uint64_t start = reply.buffer().end_position();
  reply.Array(2);
  RowReply rows(cursor.request, reply);
  std::vector<Cell> row(cursor.request.columns.size());
  for (uint64_t left = std::min(cursor.options.count, kReadRowsMax); left > 0; --left) {
    if (reply.buffer().end_position() - start >= kReadBytesMax) break;
    if (!cursor.rows.Next(absl::MakeSpan(row))) break;
    rows.Add(row, reply);
  }
  rows.Finish(cursor.rows.matches(), /*elapsed_ms=*/0, reply);
}

void Cursors::EndRead(const Key& key, Reply& reply) {
  Cursor& cursor = *cursors_.at(key);
  if (cursor.rows.records_left() == 0) {
    cursors_.erase(key);
    return reply.Integer(0);
  }
  cursor.read_ns = now_ns();
  cursor.memory.Set(sizeof(cursor) + MemoryOf(cursor.request.columns) + cursor.rows.MemoryUsage());
  WakeAt(cursor.read_ns + kCursorSweepNanos);
  reply.Integer(static_cast<int64_t>(key.second));
}

bool Cursors::IsLost(const Cursor& cursor) const {
  return cursor.memory.is_revoked() || cursor.index->is_dropped() ||
         context_.engine.turn_ns - cursor.read_ns > cursor.options.idle_ms * kNanosPerMilli;
}

void Cursors::Step(Budget& /*budget*/) {
  std::erase_if(cursors_, [this](const auto& entry) { return IsLost(*entry.second); });
  if (!cursors_.empty()) WakeAt(now_ns() + kCursorSweepNanos);
}

}  // namespace slotmesh::node::search
