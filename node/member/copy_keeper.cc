#include "node/member/copy_keeper.h"

#include <atomic>
#include <memory>
#include <utility>

#include "admin/rpc/peer_calls.h"
#include "admin/view/stand_in.h"
#include "node/cluster/link/rotated_secret.h"
#include "node/cluster/policy/count_keys.h"
#include "node/engine/flush.h"
#include "node/member/bus_access.h"
#include "node/threads/in_parallel.h"

namespace slotmesh::node {
namespace {

// Blocks. The primary nearly always confirms, so a silent replica must not delay its answer.
bool HasStandIn(bus::Authenticator& auth, const FormerCopy::Question& question) {
  std::atomic<bool> confirmed = false;
  const auto ask = [&](size_t index) {
    const FormerCopy::Witness& witness = question.witnesses[index];
    if (admin::CanStandIn(admin::AskHoldings(auth, witness.member),
                          {question.shard, question.offset, witness.boot, witness.is_primary}))
      confirmed = true;
  };
  if (question.witnesses.empty()) return false;
  ask(0);
  if (!confirmed) InParallel(question.witnesses.size() - 1, [&](size_t i) { ask(i + 1); });
  return confirmed;
}

// The authenticator follows the control thread, which may already have left the cluster.
std::string SecretOf(const ClusterPicture& picture, const bus::Authenticator& auth) {
  std::string rotated = RotatedSecret::For(picture.config, auth.options().secret).current;
  if (!rotated.empty()) return rotated;
  // A caller with a secret demands it from the answerer too.
  return auth.asks_for_secret() ? auth.secret() : "";
}

}  // namespace

CopyKeeper::CopyKeeper(const MemberEnvironment& env, const ClusterState& state,
                       const bus::Authenticator& auth, bus::Authenticator::Sources sources)
    : env_(env), state_(state), auth_(auth), sources_(std::move(sources)) {
  env_.replication.RetainDataWhile([this] { return Step() != FormerCopy::State::kNone; });
}

CopyKeeper::~CopyKeeper() { env_.replication.RetainDataWhile(nullptr); }

FormerCopy::State CopyKeeper::Step() {
  if (!loaded_) return FormerCopy::State::kNone;
  Engine& engine = env_.engine;
  const bool is_member = state_.self_shard() != nullptr && state_.map().data().nodes.size() > 1;
  if (is_member) secret_ = SecretOf(state_.picture(), auth_);
  FormerCopy::Output out =
      copy_.Step({.picture = state_.picture(),
                  .self = state_.self_id(),
                  .offset = env_.replication.kept_offset(),
                  .may_drop_keys = !engine.loading.active && !engine.replication.is_replica,
                  .now_ms = engine.now_ms},
                 [&](const slots::SlotSet& slots) { return CountKeys(engine.keyspace, slots); });
  if (!out.note.empty()) env_.log.Notice(out.note);
  if (out.drop_keys && engine.keyspace.size() > 0) RemoveAllKeys(engine);
  if (out.ask.has_value()) Ask(*std::move(out.ask));
  const FormerCopy::State state = copy_.state();
  if (state == FormerCopy::State::kSettling) return state;
  // Commands retry after a failed precondition, but this change is made.
  for (const ControlLink::Done& done : std::exchange(waiting_, {})) {
    done(state == FormerCopy::State::kNone
             ? absl::OkStatus()
             : absl::AlreadyExistsError(
                   "This node has left its shard, but retains its copy, because no member of that "
                   "shard has confirmed another. FLUSHALL removes it"));
  }
  return state;
}

void CopyKeeper::WhenSettled(ControlLink::Done done) {
  if (!loaded_) return done(absl::OkStatus());
  waiting_.push_back(std::move(done));
  Step();
}

void CopyKeeper::AcceptLoss() {
  copy_.AcceptLoss();
  Step();
}

void CopyKeeper::Ask(FormerCopy::Question question) {
  bus::SecurityOptions security = BusSecurity(env_.engine.config).value_or(auth_.options());
  security.secret = secret_;
  const auto confirmed = std::make_shared<bool>(false);
  std::function<void()> on_answer = lifetime_.Guard([this, confirmed, number = question.number] {
    const std::string note = copy_.OnAnswer(number, *confirmed, env_.engine.now_ms);
    if (!note.empty()) env_.log.Warning(note);
    Step();
  });
  worker_.Post([security = std::move(security), sources = sources_, question = std::move(question),
                confirmed, on_answer = std::move(on_answer), post = env_.executor.poster()] {
    const auto auth = bus::Authenticator::CreateForCaller(security, sources);
    *confirmed = auth.ok() && HasStandIn(**auth, question);
    post(on_answer);
  });
}

}  // namespace slotmesh::node
