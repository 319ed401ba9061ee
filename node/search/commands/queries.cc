#include "node/search/commands/queries.h"

#include <string_view>
#include <utility>

#include "slots/base/time_units.h"

namespace slotmesh::node::search {

// A query whose client may be blocked. It is the task that the Scheduler wakes for it.
class Queries::PendingQuery final : public ScheduledTask {
 public:
  PendingQuery(Queries& queries, MakeQuery make, OnSuccess on_success)
      : ScheduledTask(queries.context_.scheduler, Lane::kQueries),
        queries_(queries),
        query_(make(this)),
        on_success_(std::move(on_success)) {}
  ~PendingQuery() override {
    if (ticket_ != 0) blocked().Withdraw(ticket_);
  }

  // Runs the first slice within the command. Returns false if it has blocked the client.
  bool Begin(CommandContext& ctx) {
    Client& client = ctx.client();
    bool done = false;
    const auto run = [&](Budget& budget) { done = query_->Run(budget); };
    // If other commands have used up this turn's inline time, the first slice waits in the lane.
    if (!queries_.context_.scheduler.RunInline(run)) Wake();
    if (done) {
      queries_.Finish(client, *query_, on_success_);
      return true;
    }
    // The query enforces the time limit, so the block needs no deadline. A disconnect wakes
    // the task, so that Step() frees the query and its snapshot.
    ticket_ = blocked().Block(client, BlockedClients::kNoDeadline, /*on_timeout=*/nullptr,
                              /*on_end=*/nullptr, /*on_gone=*/[this] { Wake(); });
    ChargeTo(client.account);
    command_ = &ctx.command();
    // SLOWLOG needs the arguments after the command's buffer is reused.
    args_ = OwnedArgs(ctx.engine().running.args);
    handler_micros_ = ElapsedMicros();
    return false;
  }

 private:
  BlockedClients& blocked() { return queries_.context_.engine.blocked; }
  int64_t ElapsedMicros() const { return (now_ns() - begin_ns_) / kNanosPerMicro; }

  void Step(Budget& budget) override {
    const bool client_waits = blocked().Contains(ticket_);
    if (client_waits && !query_->Run(budget)) return;
    blocked().Complete(ticket_, [this](Client& client) { FinishBlocked(client); });
    queries_.waiting_.erase(this);  // Destroys this object.
  }

  // The recorded time includes the waits for other shards, where most of the work may happen.
  void FinishBlocked(Client& client) {
    const uint64_t reply_begin = client.output.end_position();
    queries_.Finish(client, *query_, on_success_);
    if (!Has(command_->flags(), Flag::kWorksInBackground)) return;
    const auto is_redacted = [](size_t /*word*/) { return false; };
    queries_.accounting_.RecordBackgroundWork({.command = *command_,
                                               .args = args_.view(),
                                               .client = client,
                                               .thread_reply = client.reply(),
                                               .is_redacted = is_redacted,
                                               .micros = ElapsedMicros(),
                                               .handler_micros = handler_micros_,
                                               .reply_begin = reply_begin});
  }

  Queries& queries_;
  const int64_t begin_ns_ = now_ns();
  const std::unique_ptr<ClientQuery> query_;
  const OnSuccess on_success_;
  // Begin() sets these if it blocks the client.
  BlockedClients::Ticket ticket_ = 0;
  const Command* command_ = nullptr;
  OwnedArgs args_;
  int64_t handler_micros_ = 0;
};

Queries::Queries(const SearchContext& context, CallRouter* router, Cursors& cursors,
                 CommandAccounting& accounting)
    : context_(context), router_(router), cursors_(cursors), accounting_(accounting) {}

Queries::~Queries() = default;

void Queries::Run(CommandContext& ctx, std::shared_ptr<LiveIndex> index, Args words,
                  const Coordinator::Options& options, Continuation then) {
  const auto make = [&](ScheduledTask* task) -> std::unique_ptr<ClientQuery> {
    return std::make_unique<Coordinator>(context_, router_, task, std::move(index), words, options);
  };
  if (then != nullptr)
    return Run(ctx, make, [then = std::move(then)](Client& client, ClientQuery&) { then(client); });
  Run(ctx, make, [this](Client& client, ClientQuery& query) {
    auto& coordinator = static_cast<Coordinator&>(query);
    std::optional<Coordinator::CursorRows> rows = coordinator.TakeCursorRows();
    if (!rows) return ReplyWithOutput(client, query);
    cursors_.Open(coordinator.index(), *std::move(rows), client.reply());
  });
}

void Queries::Run(CommandContext& ctx, MakeQuery make, OnSuccess on_success) {
  ++counters_.begun;
  if (!ctx.may_block()) {
    // A transaction, a script or a module needs the reply now, so the query gets one long slice.
    const std::unique_ptr<ClientQuery> query = make(/*task=*/nullptr);
    context_.scheduler.RunUntil(query->deadline_ns(), [&](Budget& budget) { query->Run(budget); });
    return Finish(ctx.client(), *query, on_success);
  }
  if (waiting_.size() >= kWaitingMax)
    return ctx.reply().Error("TRYAGAIN Too many queries are waiting on this node");
  auto query = std::make_unique<PendingQuery>(*this, make, std::move(on_success));
  if (query->Begin(ctx)) return;
  const PendingQuery* const key = query.get();
  waiting_[key] = std::move(query);
}

void Queries::CancelAll() { waiting_.clear(); }

void Queries::Finish(Client& client, ClientQuery& query, const OnSuccess& on_success) {
  if (query.has_timed_out()) ++counters_.timed_out;
  query.status().ok() ? on_success(client, query) : client.reply().Error(query.status());
}

void Queries::ReplyWithOutput(Client& client, ClientQuery& query) {
  OutputBuffer& output = query.output();
  // A reply in one piece is copied. A longer one hands over its buffers.
  const std::string_view first = output.contiguous();
  if (first.size() == output.size()) return client.output.Append(first);
  client.output.AppendBuffer(std::move(output));
}

}  // namespace slotmesh::node::search
