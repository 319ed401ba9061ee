#include "node/search/commands/queries.h"

#include <string_view>
#include <utility>

#include "slots/base/time_units.h"

namespace slotmesh::node::search {

class Queries::Waiting final : public ScheduledTask {
 public:
  Waiting(Queries& queries, std::shared_ptr<LiveIndex> index, Args words,
          const Coordinator::Options& options, Continuation then)
      : ScheduledTask(queries.site_.scheduler, Lane::kQueries),
        queries_(queries),
        coordinator_(queries.site_, queries.board_, this, std::move(index), words, options),
        then_(std::move(then)) {}
  ~Waiting() override {
    if (ticket_ != 0) blocked().Withdraw(ticket_);
  }

  // Returns false if the client is blocked.
  bool Begin(CommandContext& ctx, Args args) {
    Client& client = ctx.client();
    bool done = false;
    const auto run = [&](Budget& budget) { done = coordinator_.Run(budget); };
    if (!queries_.site_.scheduler.RunInline(run)) Wake();
    if (done) {
      queries_.Finish(client, coordinator_, then_);
    } else {
      ticket_ = blocked().Block(client, BlockedClients::kNoDeadline, /*on_timeout=*/nullptr,
                                /*on_end=*/nullptr, /*on_gone=*/[this] { Wake(); });
      command_ = &ctx.command();
      args_ = OwnedArgs(args);
      handler_micros_ = ElapsedMicros();
    }
    return done;
  }

 private:
  BlockedClients& blocked() { return queries_.site_.engine.blocked; }
  int64_t ElapsedMicros() const { return (now_ns() - begin_ns_) / kNanosPerMicro; }

  void Step(Budget& budget) override {
    if (blocked().Contains(ticket_) && !coordinator_.Run(budget)) return;
    blocked().Complete(ticket_, [this](Client& client) { FinishBlocked(client); });
    queries_.waiting_.erase(this);
  }

  // The recorded time includes the waits for other shards, where most of the work may happen.
  void FinishBlocked(Client& client) {
    const uint64_t reply_begin = client.output.end_position();
    queries_.Finish(client, coordinator_, then_);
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
  Coordinator coordinator_;
  const Continuation then_;
  // Begin() sets these if it blocks the client.
  BlockedClients::Ticket ticket_ = 0;
  const Command* command_ = nullptr;
  OwnedArgs args_;
  int64_t handler_micros_ = 0;
};

Queries::Queries(const Site& site, Switchboard* board, CommandAccounting& accounting)
    : site_(site), board_(board), accounting_(accounting) {}

Queries::~Queries() = default;

void Queries::Run(CommandContext& ctx, std::shared_ptr<LiveIndex> index, Args args,
                  const Coordinator::Options& options, Continuation then) {
  ++counters_.begun;
  const Args words = args.subspan(1);
  if (!ctx.may_block()) {
    Coordinator coordinator(site_, board_, /*task=*/nullptr, std::move(index), words, options);
    site_.scheduler.RunUntil(coordinator.deadline_ns(),
                             [&](Budget& budget) { coordinator.Run(budget); });
    return Finish(ctx.client(), coordinator, then);
  }
  if (waiting_.size() >= kWaitingMax)
    return ctx.reply().Error("TRYAGAIN Too many queries are waiting on this node");
  auto query = std::make_unique<Waiting>(*this, std::move(index), words, options, std::move(then));
  if (Waiting* const key = query.get(); !key->Begin(ctx, args)) waiting_[key] = std::move(query);
}

void Queries::CancelAll() { waiting_.clear(); }

void Queries::Finish(Client& client, Coordinator& coordinator, const Continuation& then) {
  if (coordinator.has_timed_out()) ++counters_.timed_out;
  if (!coordinator.status().ok()) return client.reply().Error(coordinator.status());
  if (then != nullptr) return then(client);
  OutputBuffer& output = coordinator.output();
  const std::string_view first = output.contiguous();
  if (first.size() == output.size()) return client.output.Append(first);
  client.output.AppendBuffer(std::move(output));
}

}  // namespace slotmesh::node::search
