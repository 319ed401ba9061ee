#include "node/search/cluster/shard_service.h"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/resp/errors.h"
#include "node/search/cluster/shard_pass.h"
#include "node/search/parser/request_parser.h"
#include "slots/base/time_units.h"

namespace slotmesh::node::search {

class ShardService::Call final : private ScheduledTask {
 public:
  Call(ShardService& service, Key key, CallFrame frame)
      : ScheduledTask(service.site_.scheduler, Lane::kQueries),
        service_(service),
        key_(std::move(key)),
        frame_(std::move(frame)),
        deadline_ns_(now_ns() + frame_.timeout_ms * kNanosPerMilli) {
    Wake();
  }

  void OpenWindow() {
    if (std::exchange(window_bytes_, 0) >= kWindowBytes) Wake();
  }

 private:
  void Step(Budget& budget) override {
    if (!answer_ && !pass_) answer_ = Begin();
    if (!answer_ && pass_->Run(budget)) answer_ = std::move(pass_->answer());
    if (!answer_ && now_ns() < deadline_ns_) return WakeAt(deadline_ns_);
    if (!answer_) answer_ = Answer{CallOutcome::kRefused, std::string(pass_->DescribeObstacle())};
    pass_.reset();
    if (!SendAnswer(budget) && now_ns() < deadline_ns_) return WakeAt(deadline_ns_);
    service_.calls_.erase(Key(key_));
  }

  // Starts the pass, unless it returns the answer.
  std::optional<Answer> Begin() {
    const Site& site = service_.site_;
    const Order& order = frame_.order;
    if (frame_.assignment.share == Share::kConfirmed) {
      return Answer{.served = site.holdings.Servable(frame_.assignment)};
    }
    index_ = site.indexes.Find(static_cast<int>(order.database), order.words.front());
    if (index_ == nullptr || index_->digest() != order.digest) {
      return Answer{CallOutcome::kRefused,
                    "its built-in search lacks this definition of the index"};
    }
    const std::vector<std::string_view> words(order.words.begin(), order.words.end());
    absl::StatusOr<Request> request =
        ParseRequest(order.kind, words, index_->follower().definition(),
                     {.default_dialect = order.default_dialect});
    if (!request.ok()) return Answer{CallOutcome::kFailed, WireText(request.status())};
    request_ = *std::move(request);
    pass_.emplace(ShardPass::Input{site.engine, site.holdings, *index_, order, request_,
                                   frame_.assignment, this});
    return std::nullopt;
  }

  // Returns false if parts are left. After a lost frame, the coordinator's probe ends its wait.
  bool SendAnswer(Budget& budget) {
    const auto send = [&](Frame::Body body) {
      return service_.send_(key_.first, {key_.second, std::move(body)});
    };
    while (sent_parts_ < answer_->parts.size()) {
      if (window_bytes_ >= kWindowBytes) return false;
      std::string& part = answer_->parts[sent_parts_++];
      budget.Spend(static_cast<int64_t>(part.size()));
      window_bytes_ += part.size();
      if (!send(PartFrame{std::move(part), window_bytes_ >= kWindowBytes})) return true;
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
  const int64_t deadline_ns_;
  std::shared_ptr<LiveIndex> index_;
  Request request_;
  std::optional<ShardPass> pass_;
  std::optional<Answer> answer_;
  size_t sent_parts_ = 0;
  size_t window_bytes_ = 0;
};

ShardService::ShardService(const Site& site, Sender send) : site_(site), send_(std::move(send)) {}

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
