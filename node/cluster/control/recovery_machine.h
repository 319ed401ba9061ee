// Carries out `slotmesh recover-quorum` on any surviving member.
//
// The asked node surveys the members for their ledger::Standing. It refuses if a majority of the
// voters answers. Otherwise it passes the request to the member that has most, which may be itself.
// That member repeats the survey, and then starts the log's next generation.
//
// Rules (docs/internals/safety.md):
//   2   Of the members that can reach each other, only one starts a generation. A node never
//       recovers after a survey in which another member was surveying too.
//   8   No survivor holds a lease of the old generation when the new one starts.
//   10  A voter that lost its log does not count toward the majority.
//   41  A voter that refuses this node counts as alive.
//
// Thread-compatible. No I/O and no clock. Invalid requests get an error and are never fatal.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_RECOVERY_MACHINE_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_RECOVERY_MACHINE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "absl/random/bit_gen_ref.h"
#include "absl/status/status.h"
#include "absl/time/time.h"
#include "node/cluster/control/control_facts.h"
#include "node/cluster/control/control_io.h"
#include "node/cluster/control/node_record.h"
#include "node/cluster/control/recovery_questions.h"

namespace slotmesh::node {

class RecoveryMachine {
 public:
  static constexpr absl::Duration kSurveyTime = absl::Seconds(2);
  // How long a request waits for leases to end and for silent members to time out. With one more
  // survey, the answer arrives within the command line's default timeout of 10 s.
  static constexpr absl::Duration kPatience = absl::Seconds(7);
  // A process recovers only after it has run for the node timeout or for this time, whichever is
  // shorter. The other survivors connect to it meanwhile.
  static constexpr absl::Duration kUptimeMax = absl::Seconds(5);
  static constexpr absl::Duration kRetry = absl::Milliseconds(300);  // Mean.
  static constexpr size_t kOpenQuestionsMax = 64;
  static constexpr size_t kRequestsMax = 16;

  // The machine's inputs from its node. The functions may be expensive.
  struct Own {
    ControlFacts facts;
    std::function<StandingAnswer()> standing;
    std::function<std::vector<KnownPeer>()> peers;
    std::function<bool(const slots::NodeId&)> hears;  // Within the last node timeout.
  };

  // `random` and `last_ask` must outlive the machine. `last_ask` numbers all requests of the node.
  RecoveryMachine(const ControlOptions& options, absl::Time started, absl::BitGenRef random,
                  uint64_t& last_ask);

  // The outcome appears in ControlOutput::decided.
  void Request(absl::Time now, const RecoverQuorum& request, ControlOutput* out);
  // Returns false if the request is invalid or meant for another node. REQUIRES: the method is
  // kAskStanding or kAskRecover.
  bool OnRpcRequest(const Own& own, const RpcRequest& request, ControlOutput* out);
  // Returns false if the answer is not for this machine.
  bool OnAnswered(absl::Time now, const Answered& answer, ControlOutput* out);
  // Returns true if this node must start the next generation now. The caller does so, and then
  // calls Finish.
  [[nodiscard]] bool Step(const Own& own, ControlOutput* out);
  // Answers all open requests.
  void Finish(const absl::Status& status, ControlOutput* out);
  // A Step before this time has no effect.
  absl::Time NextDeadline() const { return next_step_; }

 private:
  enum class Stage : uint8_t { kIdle, kPausing, kSurveying, kHandingOver };
  struct Survey {
    absl::Time deadline;
    std::vector<KnownPeer> members;  // In the order in which they are asked.
    size_t asked = 0;
    std::map<uint64_t, slots::NodeId> open;  // By ask.
    std::vector<StandingAnswer> answers;
    std::vector<slots::NodeId> too_old;   // Their version does not know the question.
    std::vector<slots::NodeId> refusing;  // They run, but do not accept this node.
  };

  void Wake(absl::Time now);
  void BeginSurvey(const Own& own);
  void AskMore(const Own& own, ControlOutput* out);
  bool Conclude(const Own& own, ControlOutput* out);
  absl::Status CheckNoVoterRefuses(const ledger::Standing& best) const;
  absl::Status CheckMajorityIsLost(const std::vector<ledger::Standing>& standings,
                                   const ledger::Standing& best) const;
  absl::Status CheckNothingIsPending(const Own& own, const ledger::Standing& best) const;
  void HandOver(const Own& own, const slots::NodeId& node, ControlOutput* out);
  void RetryOrFail(absl::Time now, const absl::Status& why, ControlOutput* out);

  const absl::Time ready_at_;
  absl::BitGenRef random_;
  uint64_t& last_ask_;

  Stage stage_ = Stage::kIdle;
  absl::Time next_step_ = absl::InfiniteFuture();
  std::vector<uint64_t> tickets_;  // Requests of operators.
  std::vector<uint64_t> calls_;    // Requests that other members have handed over.
  absl::Time give_up_at_ = absl::InfinitePast();
  Survey survey_;
  uint64_t hand_over_ask_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_RECOVERY_MACHINE_H_
