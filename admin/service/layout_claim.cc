#include "admin/service/layout_claim.h"

#include <algorithm>
#include <vector>

#include "admin/operations/operation.h"
#include "slots/base/plain_text.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

// A member that has lost a tie withdraws within one survey, which a silent member can delay.
constexpr int kSurveysMax = 20;

absl::Status ChangeIsRunning(const ClusterView& view, const RunningChange& change) {
  const slots::NodeInfo* const member = view.map->FindNode(change.member);
  return absl::FailedPreconditionError(StrCat(
      member == nullptr ? "this node" : AddressOf(*member), " is already changing the cluster: ",
      PrintableText(change.description), ". Wait until that is done (slotmesh watch)"));
}

}  // namespace

absl::Status LayoutClaim::Acquire(ClusterControl& control, const std::string& description,
                                  const Pause& pause) {
  ASSIGN_OR_RETURN(const ClusterView view, control.View());
  {
    const absl::MutexLock lock(&mutex_);
    if (!own_.description.empty()) return ChangeIsRunning(view, own_);
    own_ = {.member = view.myself, .description = description};
  }
  // Among claims that have not begun, the one of the lowest id stays, and the others withdraw.
  const auto goes_first = [&](const RunningChange& other) {
    return other.has_begun || other.member < view.myself;
  };
  for (int survey = 1;; ++survey) {
    const std::vector<RunningChange> others = control.ChangesOfOthers();
    if (others.empty()) break;
    const auto first = std::ranges::find_if(others, goes_first);
    if (first != others.end() || survey == kSurveysMax) {
      Release();
      return ChangeIsRunning(view, first != others.end() ? *first : others.front());
    }
    pause(kPollEvery);
  }
  const absl::MutexLock lock(&mutex_);
  own_.has_begun = true;
  return absl::OkStatus();
}

void LayoutClaim::Release() {
  const absl::MutexLock lock(&mutex_);
  own_ = {};
}

absl::Status LayoutClaim::CheckFree(ClusterControl& control) const {
  ASSIGN_OR_RETURN(const ClusterView view, control.View());
  if (const RunningChange change = own(); !change.description.empty())
    return ChangeIsRunning(view, change);
  const std::vector<RunningChange> others = control.ChangesOfOthers();
  return others.empty() ? absl::OkStatus() : ChangeIsRunning(view, others.front());
}

RunningChange LayoutClaim::own() const {
  const absl::MutexLock lock(&mutex_);
  return own_;
}

}  // namespace slotmesh::admin
