#include "node/search/commands/queries.h"

#include <string_view>
#include <utility>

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
  bool Begin(Client& client) {
    bool done = false;
    const auto run = [&](Budget& budget) { done = coordinator_.Run(budget); };
    if (!queries_.site_.scheduler.RunInline(run)) Wake();
    if (done) {
      queries_.Finish(client, coordinator_, then_);
    } else {
      ticket_ = blocked().Block(client, BlockedClients::kNoDeadline, /*on_timeout=*/nullptr,
                                /*on_end=*/nullptr, /*on_gone=*/[this] { Wake(); });
    }
    return done;
  }

 private:
  BlockedClients& blocked() { return queries_.site_.engine.blocked; }

  void Step(Budget& budget) override {
    if (blocked().Contains(ticket_) && !coordinator_.Run(budget)) return;
    blocked().Complete(ticket_,
                       [&](Client& client) { queries_.Finish(client, coordinator_, then_); });
    queries_.waiting_.erase(this);
  }

  Queries& queries_;
  Coordinator coordinator_;
  const Continuation then_;
  BlockedClients::Ticket ticket_ = 0;
};

Queries::Queries(const Site& site, Switchboard* board) : site_(site), board_(board) {}

Queries::~Queries() = default;

void Queries::Run(CommandContext& ctx, std::shared_ptr<LiveIndex> index, Args words,
                  const Coordinator::Options& options, Continuation then) {
  ++counters_.begun;
  if (!ctx.may_block()) {
    Coordinator coordinator(site_, board_, /*task=*/nullptr, std::move(index), words, options);
    site_.scheduler.RunUntil(coordinator.deadline_ns(),
                             [&](Budget& budget) { coordinator.Run(budget); });
    return Finish(ctx.client(), coordinator, then);
  }
  if (waiting_.size() >= kWaitingMax)
    return ctx.reply().Error("TRYAGAIN Too many queries are waiting on this node");
  auto query = std::make_unique<Waiting>(*this, std::move(index), words, options, std::move(then));
  if (Waiting* const key = query.get(); !key->Begin(ctx.client())) waiting_[key] = std::move(query);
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
