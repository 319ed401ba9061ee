#include "admin/declared/reconciler.h"

#include <algorithm>
#include <optional>

#include "admin/operations/copy_guard.h"
#include "admin/operations/operations.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

// A join continues in the background after this time.
constexpr absl::Duration kMeetTimeout = absl::Seconds(3);

bool Leads(const ClusterView& view) {
  return view.ledger.leader == view.myself && StandingOf(view).decides;
}

// A node that a scale-down has removed must not join again before it stops.
bool IsLeaving(const ClusterView& view) {
  const std::optional<HealthReport>& own = view.StateOf(view.myself).report;
  return own.has_value() && own->ordinal_limit != 0;
}

}  // namespace

absl::Duration Reconciler::Step(const Declaration& declared) {
  const absl::StatusOr<ClusterView> view = control_.View();
  if (!view.ok()) return kInterval;
  const bool formed = StandingOf(*view).history == History::kFormed;
  if (formed && Leads(*view)) return Lay(declared, *view, /*may_form=*/false);
  if (!formed && !IsLeaving(*view)) return Form(declared);
  Announce("");
  return kInterval;
}

absl::Duration Reconciler::Form(const Declaration& declared) {
  const Survey survey = env_.survey();
  // A survey can take seconds, so the node's own state is read after it.
  const absl::StatusOr<ClusterView> view = control_.View();
  if (!view.ok()) return kInterval;
  const Standing own = StandingOf(*view);
  // The view before the survey lacks this node's report if the node was between two logs.
  if (own.history == History::kFormed || IsLeaving(*view)) return absl::ZeroDuration();
  const FormingStep step = forming_.Step(declared, own, survey, env_.now());
  const absl::Duration pause = std::max(kInterval, kIntervalPerSeed * survey.size());
  if (step.kind == FormingStep::Kind::kForm && Leads(*view)) {
    return std::max(pause, Lay(declared, *view, /*may_form=*/true));
  }
  Announce(step.text);
  // The next survey shows whether these calls have worked.
  if (step.kind == FormingStep::Kind::kMeet) {
    control_.Meet(step.host, /*port=*/0, step.bus_port, kMeetTimeout).IgnoreError();
  } else if (step.kind == FormingStep::Kind::kStartOver) {
    control_.StartOver(kStepTimeout).IgnoreError();
  } else if (step.kind == FormingStep::Kind::kDiscardCopy) {
    control_.DiscardFormerCopy(slots::NodeId()).IgnoreError();
  }
  return pause;
}

absl::Duration Reconciler::Lay(const Declaration& declared, const ClusterView& view,
                               bool may_form) {
  const LayoutStep step = layout_.Step(declared, view, may_form, env_.now());
  const bool waits = step.kind == LayoutStep::Kind::kWait;
  Announce(waits ? StrCat("waiting, because ", step.text) : step.text);
  if (waits || step.kind == LayoutStep::Kind::kNone) return kInterval;
  // All nodes have joined, so the bus can close before the cluster has slots.
  const absl::Status closed = may_form ? control_.CloseBus(kSettleTimeout) : absl::OkStatus();
  return Finish(step.text, closed.ok() || absl::IsUnimplemented(closed) ? Perform(step) : closed);
}

absl::Status Reconciler::Perform(const LayoutStep& step) {
  const auto cause = control_.Explain(CauseScope::kLayout, kDeclaredCause, {});
  const OperationEnvironment environment{.now = env_.now,
                                         .sleep = env_.sleep,
                                         .cancelled = env_.stopping,
                                         .report = [](const ProgressReport&) {}};
  Operations operations(control_, environment);
  switch (step.kind) {
    case LayoutStep::Kind::kNone:
    case LayoutStep::Kind::kWait:
      break;
    case LayoutStep::Kind::kReplicate:
      for (const auto& [node, shard] : step.replicas)
        RETURN_IF_ERROR(GuardedAssign(control_, environment, node, shard));
      break;
    case LayoutStep::Kind::kDetach:
      return GuardedDetach(control_, environment, step.node);
    case LayoutStep::Kind::kPromote:
      return control_.PromoteMember(step.node, kDeclaredCause);
    case LayoutStep::Kind::kRemove:
      return GuardedForget(control_, environment, step.node.id);
    case LayoutStep::Kind::kRunPlan:
      return operations.RunPlan(step.plan, /*dry_run=*/false);
    case LayoutStep::Kind::kRebalance:
      return operations.Rebalance({}, /*threshold_percent=*/100, /*dry_run=*/false);
    case LayoutStep::Kind::kDrainDatabases:
      return operations.DrainDatabases(step.node.shard, step.receivers);
    case LayoutStep::Kind::kSpreadDatabases:
      RETURN_IF_ERROR(operations.SpreadDatabases(step.receivers));
      return operations.RunPlan(step.plan, /*dry_run=*/false);
  }
  return absl::OkStatus();
}

absl::Duration Reconciler::Finish(const std::string& text, const absl::Status& status) {
  if (status.ok()) {
    backoff_ = kInterval;
    return kPollEvery;
  }
  Announce(StrCat(text, " failed, and will be retried: ", ToStd(status.message())));
  backoff_ = std::min(2 * backoff_, kBackoffMax);
  return backoff_;
}

void Reconciler::Announce(const std::string& text) {
  if (std::exchange(activity_, text) != text) env_.on_activity(text);
}

}  // namespace slotmesh::admin
