// How the members of a cluster agree on a secret for their bus.
//
// Without cluster-secret a bus that listens on loopback, or speaks TLS, takes whoever reaches it
// for a member or an administrator. Where clients need a password that is too much. So the members
// agree on a random secret, and then ask every caller for it:
//   1. The ledger's leader gives a secret to all members (SecretRequest). They keep it in a file,
//      prove it in their own calls, but ask nobody for it yet. Members that run an older version do
//      not know the question, and the cluster waits for them.
//   2. Once every member has it, the leader asks callers for it, and tells the others to do the
//      same.
// The leader starts when the members and their processes have been the same for kQuiet, because
// more nodes may be about to join. A node that knows better (Hurry) acts as the leader at once.
// Two leaders may each have made a secret: members keep the smaller one, and a secret that all have
// confirmed is therefore the smallest there is.
//
// Dead members do not keep the bus open. One of them may hold a smaller secret, so the leader first
// pins the secret that all live members have. A pinned secret replaces any other, and no other
// replaces it. The leader requires it once a majority of the voters has pinned it. A member that
// returns fetches it with a password, because a required secret is never sent to the address of a
// dead member.
//
// Who joins gets the secret by an Introduction, when an operator tells one node to meet another: a
// member that is told to meet a node gives it the secret. A node that is told to meet a member
// proves a password of a user who may administer that member. Where both are alone, one takes over
// the other's secret. A node alone without slots and keys asks nobody for the secret.
//
// This closes the bus for whoever comes later. Who had access before may have added a node of his
// own, which then has the secret.
//
// A step machine. Thread-compatible. Bounds: kAsksMax questions open to members, kIntroductionsMax
// introductions. Where the file cannot be written (a full disk) nothing has changed, and it is
// tried again.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_SECRET_AGREEMENT_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_SECRET_AGREEMENT_H_

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "node/cluster/control/agreed_secret.h"
#include "node/cluster/control/questions.h"
#include "slots/ids.h"
#include "slots/ledger/view.h"

namespace slotmesh::node {

// The FAILED_PRECONDITION with which a node that has no SecretAgreement answers its questions.
inline constexpr char kSecretIsConfigured[] = "this node's cluster-secret is configured";

class SecretAgreement {
 public:
  static constexpr size_t kAsksMax = 16;
  static constexpr size_t kIntroductionsMax = 64;
  static constexpr absl::Duration kTick = absl::Milliseconds(250);
  static constexpr absl::Duration kRetry = absl::Seconds(1);
  static constexpr absl::Duration kRetryMax = absl::Seconds(10);
  static constexpr absl::Duration kQuiet = absl::Seconds(10);
  static constexpr absl::Duration kFresh = absl::Seconds(5);        // A confirmation, at the end.
  static constexpr absl::Duration kNotifyEvery = absl::Seconds(5);  // Questions have ended by then.
  static constexpr absl::Duration kWantedFor = absl::Seconds(30);
  static constexpr absl::Duration kIntroduceFor = absl::Seconds(60);
  static constexpr absl::Duration kHurryFor = absl::Seconds(30);
  static constexpr absl::Duration kWarnAfter = absl::Minutes(1);
  static constexpr absl::Duration kWarnEvery = absl::Hours(1);

  // What is true of this node at each call.
  struct Own {
    slots::NodeId self;
    slots::LogId log;
    const ledger::View* view = nullptr;
    slots::NodeId leader;  // The ledger's; zero if none is known.
    bool leads = false;    // This node is the leader and knows all that was decided.
    bool bare = false;     // Alone, without slots and keys.
    bool joining = false;  // It is just joining another cluster.
    bool wanted = false;   // Its clients need a password.
    bool cut_off = false;  // It reaches no majority of the voters.
    // The members that gossip has declared dead, sorted. Empty if any member is known to lack
    // kAskPinSecret.
    std::function<std::vector<slots::NodeId>()> absent = [] {
      return std::vector<slots::NodeId>();
    };
    std::span<const KnownPeer> peers = {};     // Known even while a restarted node has no view.
    std::span<const std::string> proofs = {};  // Of the passwords that this node knows.
  };
  struct Ask {
    uint64_t ask = 0;
    std::string address;
    std::string method;
    std::string payload;
    slots::NodeId node = {};  // The member whose answer counts. Zero: any node.
  };
  struct Output {
    std::vector<Ask> asks;
    std::vector<std::string> notes;
    std::vector<std::string> warnings;
    std::vector<std::pair<uint64_t, absl::Status>> hurried;  // Outcomes by their tickets.
  };

  // `make_secret` gives random text that nobody can guess. Borrows the file.
  SecretAgreement(SecretFile& file, AgreedSecret secret, std::function<std::string()> make_secret)
      : file_(file), secret_(std::move(secret)), make_secret_(std::move(make_secret)) {}

  const AgreedSecret& secret() const { return secret_; }

  // `next_ask` numbers questions, counting up.
  absl::Status Step(const Own& own, absl::Time now, uint64_t* next_ask, Output* out);
  // An operator wants this node to join with the one at `address`.
  void Introduce(const std::string& address, std::vector<std::string> proofs, absl::Time now);
  // The cluster has rotated its secret. No effect unless this node requires one.
  absl::Status Rotate(const std::string& secret) {
    return secret_.required ? Take({secret, true}) : absl::OkStatus();
  }
  // Closes the bus without waiting for kQuiet. The outcome is OK once all live members require the
  // secret, UNIMPLEMENTED if a member is too old for that, and DEADLINE_EXCEEDED after kHurryFor.
  void Hurry(uint64_t ticket, absl::Time now);
  // False if the question was not one of this object's, or is void since the secret has changed.
  // `disk` is not OK if the file failed.
  bool OnAnswer(const Own& own, absl::Time now, uint64_t ask,
                const absl::StatusOr<std::string>& answer, absl::Status* disk);
  // Of another node. `pinned`: it has asked with kAskPinSecret. `proven`: it has proved the secret,
  // or a password.
  absl::StatusOr<std::string> AnswerRequest(const Own& own, absl::Time now,
                                            std::string_view payload, bool pinned,
                                            absl::Status* disk);
  absl::StatusOr<std::string> AnswerIntroduction(const Own& own, std::string_view payload,
                                                 bool proven, absl::Status* disk);

  // A Step before this has no effect.
  absl::Time NextDeadline() const { return next_; }

 private:
  // A member, as this node sees it while it leads.
  struct Member {
    uint64_t ask = 0;  // Open question, 0 if none.
    absl::Time ask_at = absl::InfinitePast();
    absl::Duration pause = kRetry;
    absl::Time confirmed = absl::InfinitePast();
    std::string trouble;   // Why it has not confirmed, for people.
    bool too_old = false;  // It does not know the question.
    // It cannot confirm a required secret, but it is no open door either: it does not answer, or it
    // has that secret in its configuration.
    bool cannot_confirm = false;
    bool differs = false;  // It keeps another secret.
  };
  struct Meeting {
    std::string address;
    std::vector<std::string> proofs;
    uint64_t ask = 0;
    absl::Time ask_at = absl::InfinitePast();
    absl::Time give_up;
    bool noted = false;
  };

  absl::Status Take(AgreedSecret secret);
  absl::Status TryLater(absl::Time now, const absl::Status& disk);
  void Note(std::string line);
  void NoteChanges(const Own& own, absl::Time now);
  absl::Status Lead(const Own& own, absl::Time now, uint64_t* next_ask, Output* out);
  absl::Status Require(const Own& own, Output* out);
  void AskMembers(const Own& own, absl::Time now, uint64_t* next_ask, Output* out);
  bool AllConfirmed(const Own& own, absl::Time now);
  std::vector<const slots::NodeInfo*> Awaited(const Own& own);
  bool MajorityConfirmed(const Own& own);
  std::string WhyOpen(const Own& own) const;
  void EndHurries(const Own& own, absl::Time now, Output* out);
  void Fetch(const Own& own, absl::Time now, uint64_t* next_ask, Output* out);
  absl::Status OnFetched(absl::Time now, const absl::StatusOr<std::string>& answer);
  std::string Method() const;
  void NotifyLeader(const Own& own, absl::Time now, uint64_t* next_ask, Output* out);
  void AskToMeet(const Own& own, absl::Time now, uint64_t* next_ask, Output* out);
  void Warn(const Own& own, absl::Time now, Output* out);
  SecretRequest RequestTo(const Own& own) const;
  absl::Status OnMember(const slots::NodeId& node, const Own& own, absl::Time now,
                        const absl::StatusOr<std::string>& answer);
  absl::Status OnIntroduced(Meeting& meeting, const Own& own, absl::Time now,
                            const absl::StatusOr<std::string>& answer);
  absl::Status OnRefused(Meeting& meeting, const Own& own, absl::Time now,
                         const absl::Status& status);
  absl::Status Compare(Meeting& meeting, const Own& own, const Introduced& theirs);

  SecretFile& file_;
  AgreedSecret secret_;
  const std::function<std::string()> make_secret_;

  // While this node leads.
  std::map<slots::NodeId, Member> members_;
  std::set<slots::NodeId> had_it_;  // Members that have, or had, the required secret.
  bool led_ = false;
  std::map<uint64_t, absl::Time> hurries_;  // The deadline of each ticket.

  uint64_t fetch_ = 0;  // The open question for a secret that was agreed without this node.
  absl::Time fetch_at_ = absl::InfinitePast();
  size_t fetches_ = 0;
  bool fetch_refusal_noted_ = false;

  slots::MapVersion seen_;
  std::vector<ledger::NodeBoot> seen_members_;
  bool seen_bare_ = false;
  absl::Time quiet_since_ = absl::InfinitePast();
  absl::Time wanted_until_ = absl::InfinitePast();  // By other members.
  bool mine_is_better_ = false;                     // Than the leader's.
  uint64_t told_ = 0;                               // The open question to the leader.
  absl::Time notify_at_ = absl::InfinitePast();
  size_t tells_ = 0;
  std::vector<Meeting> meetings_;
  std::vector<std::string> notes_;  // For the next Step.
  absl::Time open_since_ = absl::InfiniteFuture();
  absl::Time warn_at_ = absl::InfinitePast();
  absl::Time next_ = absl::InfinitePast();
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_SECRET_AGREEMENT_H_
