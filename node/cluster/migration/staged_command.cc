#include "node/cluster/migration/staged_command.h"

#include <optional>

#include "node/cluster/migration/slot_journal.h"
#include "node/resp/errors.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr size_t kFirstWord = 4;  // Behind CLUSTER STAGED <plan> <what>.

absl::Status SyntaxError() { return absl::InvalidArgumentError(ToAbsl(errors::kSyntax)); }

absl::Status Begin(const slots::PlanId& plan, Args words, bool leaving, StagedMoves& staged) {
  const std::optional<slots::MapVersion> version = ParseMapVersion(words[0]);
  const std::optional<slots::SlotSet> slots = slots::SlotSet::ParseAny(words[1]);
  if (!version.has_value() || !slots.has_value() || slots->empty()) return SyntaxError();
  if (leaving) {
    staged.Leave(plan, *version, *slots);
  } else {
    staged.Begin(plan, *version, *slots);
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status RunStagedCommand(Args words, StagedMoves& staged) {
  const std::optional<slots::PlanId> plan = slots::PlanId::FromHex(words[2]);
  if (!plan.has_value()) return SyntaxError();
  const std::string_view what = words[3];
  const Args rest = words.subspan(kFirstWord);
  if (EqualsIgnoreCase(what, "DATA") && rest.size() == 1) {
    staged.Add(*plan, rest[0]);
  } else if (EqualsIgnoreCase(what, "BEGIN") && rest.size() == 2) {
    return Begin(*plan, rest, /*leaving=*/false, staged);
  } else if (EqualsIgnoreCase(what, "LEAVE") && rest.size() == 2) {
    return Begin(*plan, rest, /*leaving=*/true, staged);
  } else if (EqualsIgnoreCase(what, "DROP") && rest.empty()) {
    staged.Drop(*plan);
  } else if (EqualsIgnoreCase(what, "ADOPT") && rest.empty()) {
    return staged.Adopt(*plan);
  } else {
    return SyntaxError();
  }
  return absl::OkStatus();
}

bool HasBrokenData(Args words, const StagedMoves& staged) {
  const std::optional<slots::PlanId> plan = slots::PlanId::FromHex(words[2]);
  const auto found = plan.has_value() ? staged.moves().find(*plan) : staged.moves().end();
  return found != staged.moves().end() && found->second.state.phase() == StagedPhase::kBroken;
}

}  // namespace slotmesh::node
