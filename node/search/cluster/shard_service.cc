#include "node/search/cluster/shard_service.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/engine/access_control.h"
#include "node/resp/errors.h"
#include "node/search/cluster/shard_pass.h"
#include "node/search/execution/evaluate.h"
#include "node/search/indexes/memory_of.h"
#include "node/search/parser/request_parser.h"
#include "slots/base/time_units.h"

namespace slotmesh::node::search {

class ShardService::Call final : private ScheduledTask {
 public:
  Call(ShardService& service, Key key, CallFrame frame)
      : ScheduledTask(service.context_.scheduler, Lane::kQueries),
        service_(service),
        key_(std::move(key)),
        frame_(std::move(frame)),
        deadline_ns_(now_ns() + frame_.timeout_ms * kNanosPerMilli),
        // A deletion must not stop with a part of the documents deleted.
        memory_(service.context_.query_memory,
                frame_.query_call.purpose == Purpose::kDeletion ? nullptr : this) {
    if (const std::string& user = frame_.query_call.user; !user.empty())
      ChargeTo(service.context_.engine.access.accounts().Of(user));
    Wake();
  }

  // The coordinator has probed the call, so a further window of parts may be sent.
  void OpenWindow() {
    if (is_window_full()) {
      // The calls divide one window among them. gRPC keeps a read buffer as large as the bursts
      // that it has seen, and the limit for queries does not cover that buffer.
      window_size_ = std::max(kFirstWindowBytes, kWindowBytes / service_.calls_.size());
      Wake();
    }
    window_bytes_ = 0;
  }

 private:
  bool is_window_full() const { return window_bytes_ >= window_size_; }

  void Step(Budget& budget) override {
    if (memory_.is_revoked())
      answer_ = Answer{CallOutcome::kFailed, WireText(service_.context_.query_memory.Error())};
    if (!answer_) answer_ = Compute(budget);
    if (!answer_) return Pause();
    pass_.reset();  // A pass that has timed out may still hold the index.
    if (!SendAnswer(budget) && now_ns() < deadline_ns_) return Pause();
    // This destroys the call, so the key is passed as a copy.
    service_.calls_.erase(Key(key_));
  }

  void Pause() {
    // The parts of the present window may still lie in the buffers of the link.
    const size_t result_bytes =
        answer_ ? MemoryOf(answer_->parts) + window_bytes_ : pass_->MemoryUsage();
    memory_.Set(frame_bytes_ + result_bytes);
    WakeAt(deadline_ns_);
  }

  // Returns nothing while the pass needs further slices and has time left.
  std::optional<Answer> Compute(Budget& budget) {
    if (!pass_) {
      if (std::optional<Answer> immediate = Begin()) return immediate;
    }
    if (pass_->Run(budget)) return std::move(pass_->answer());
    if (now_ns() < deadline_ns_) return std::nullopt;
    // The coordinator puts this reason into its error about the timeout.
    return Answer{CallOutcome::kRefused, std::string(pass_->DescribeWait())};
  }

  // Returns the answer of a call that needs no pass or cannot have one. Otherwise creates the pass.
  std::optional<Answer> Begin() {
    const SearchContext& context = service_.context_;
    const QueryCall& query_call = frame_.query_call;
    const bool reads_series = query_call.purpose == Purpose::kSeries;
    if (!reads_series)
      index_ =
          context.indexes.Find(static_cast<int>(query_call.database), query_call.words.front());
    if (index_ != nullptr && query_call.kind != RequestKind::kInfo) use_.emplace(index_);
    if (frame_.assignment.kind == CallKind::kConfirmReplica) {
      return Answer{.served = context.servable_slots.For(frame_.assignment)};
    }
    if (reads_series && service_.make_series_pass_ != nullptr) {
      pass_ = service_.make_series_pass_(frame_, *this);
      return std::nullopt;
    }
    // An edit of an index reaches the members at different times, so a retry may succeed.
    if (index_ == nullptr || index_->digest() != query_call.digest) {
      return Answer{CallOutcome::kRefused,
                    "its built-in search lacks this definition of the index"};
    }
    // The coordinator has checked the limits of the directives, so none apply here.
    const std::vector<std::string_view> words(query_call.words.begin(), query_call.words.end());
    absl::StatusOr<Request> request =
        ParseRequest(query_call.kind, words, index_->updater().definition(), &FindFunction,
                     {.default_dialect = query_call.default_dialect, .is_from_coordinator = true});
    if (!request.ok()) return Answer{CallOutcome::kFailed, WireText(request.status())};
    request_ = *std::move(request);
    pass_ = std::make_unique<ShardPass>(ShardPass::Input{.engine = context.engine,
                                                         .servable_slots = context.servable_slots,
                                                         .index = *index_,
                                                         .query_call = query_call,
                                                         .request = request_,
                                                         .assignment = frame_.assignment,
                                                         .task = this,
                                                         .deadline_ns = deadline_ns_});
    return std::nullopt;
  }

  // Returns false if it must pause, for the window or for the next slice.
  bool SendAnswer(Budget& budget) {
    const auto send = [&](Frame::Body body) {
      return service_.send_(key_.first, {key_.second, std::move(body)});
    };
    while (sent_parts_ < answer_->parts.size()) {
      if (is_window_full()) return false;
      std::string& part = answer_->parts[sent_parts_++];
      budget.Spend(static_cast<int64_t>(part.size()));
      window_bytes_ += part.size();
      // After a lost part the call ends. The coordinator's next probe is refused, and it retries.
      if (!send(PartFrame{std::move(part), is_window_full()})) return true;
      if (budget.ended()) {
        Wake();
        return false;
      }
    }
    answer_->parts.clear();
    send(AnswerFrame{*std::move(answer_), sent_parts_});
    return true;
  }

  ShardService& service_;
  const Key key_;
  const CallFrame frame_;
  const size_t frame_bytes_ = sizeof(*this) + MemoryOfRequest(frame_.query_call) +
                              MemoryOf(frame_.assignment.excluded_keys);
  const int64_t deadline_ns_;
  QueryMemory::Account memory_;
  std::shared_ptr<LiveIndex> index_;
  std::optional<LiveIndex::Use> use_;
  Request request_;
  std::unique_ptr<Pass> pass_;
  std::optional<Answer> answer_;
  size_t sent_parts_ = 0;
  size_t window_bytes_ = 0;  // Sent since the last probe.
  size_t window_size_ = kFirstWindowBytes;
};

ShardService::ShardService(const SearchContext& context, Sender send)
    : context_(context), send_(std::move(send)) {}

ShardService::~ShardService() = default;

void ShardService::OnCall(const slots::NodeId& from, CallId id, CallFrame frame) {
  const Key key = {from, id};
  if (calls_.size() >= kCallsMax) return Refuse(key, "it runs too many queries");
  calls_[key] = std::make_unique<Call>(*this, key, std::move(frame));
}

void ShardService::OnProbe(const slots::NodeId& from, CallId id) {
  const auto found = calls_.find({from, id});
  if (found == calls_.end()) return Refuse({from, id}, "a message was lost");
  found->second->OpenWindow();
}

void ShardService::OnCancel(const slots::NodeId& from, CallId id) { calls_.erase({from, id}); }

void ShardService::Refuse(const Key& key, const char* reason) {
  send_(key.first, {key.second, AnswerFrame{{CallOutcome::kRefused, reason}}});
}

}  // namespace slotmesh::node::search
