#include "gossip/bus/grpc_answers.h"

#include <utility>

namespace slotmesh::bus {

class Answers::Ticket {
 public:
  Ticket(std::shared_ptr<Answers> answers, uint64_t id) : answers_(std::move(answers)), id_(id) {}
  ~Ticket() { answers_->Answer(id_, absl::UnavailableError("the question was dropped")); }
  Ticket(const Ticket&) = delete;
  Ticket& operator=(const Ticket&) = delete;

  void Answer(absl::StatusOr<std::string> answer) { answers_->Answer(id_, std::move(answer)); }

 private:
  const std::shared_ptr<Answers> answers_;
  const uint64_t id_;
};

bus::CallReply Answers::Add(std::unique_ptr<IncomingCall> call) {
  absl::MutexLock lock(&mu_);
  if (waiting_.size() >= kCallsMax) {
    FinishCall(std::move(call),
               absl::ResourceExhaustedError("this node is busy with other questions"));
    return nullptr;
  }
  const uint64_t id = next_id_++;
  waiting_.emplace(id, std::move(call));
  return [ticket = std::make_shared<Ticket>(shared_from_this(), id)](
             absl::StatusOr<std::string> answer) { ticket->Answer(std::move(answer)); };
}

// Finishes the call under the lock, so that no operation starts after Close() has returned.
void Answers::Answer(uint64_t id, absl::StatusOr<std::string> answer) {
  absl::MutexLock lock(&mu_);
  auto waiting = waiting_.extract(id);
  if (waiting.empty()) return;
  wire::CallReply reply;
  if (answer.ok()) reply.set_payload(std::move(*answer));
  FinishCall(std::move(waiting.mapped()), answer.status(), reply);
}

void Answers::Close() {
  absl::MutexLock lock(&mu_);
  for (auto& [id, call] : std::exchange(waiting_, {})) {
    FinishCall(std::move(call), absl::UnavailableError("the node is shutting down"));
  }
}

}  // namespace slotmesh::bus
