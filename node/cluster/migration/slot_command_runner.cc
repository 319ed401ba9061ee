#include "node/cluster/migration/slot_command_runner.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "node/cluster/migration/slot_journal.h"
#include "node/cluster/migration/staged_command.h"
#include "node/engine/flush.h"
#include "node/resp/numbers.h"
#include "slots/base/strings.h"
#include "slots/hash_slot.h"

namespace slotmesh::node {
namespace {

absl::Status Malformed(Args words) {
  return absl::InvalidArgumentError(
      StrCat("malformed arguments of ", words[0], " ", words.size() > 1 ? words[1] : ""));
}

std::optional<slots::Slot> ParseSlotNumber(std::string_view word) {
  const std::optional<int64_t> slot = ParseInt64(word);
  if (!slot.has_value() || *slot < 0 || *slot >= slots::kSlotCount) return std::nullopt;
  return static_cast<slots::Slot>(*slot);
}

// The range that two words name is added. False if they name none.
bool AddRange(std::string_view first, std::string_view last, slots::SlotSet* slots) {
  const std::optional<slots::Slot> begin = ParseSlotNumber(first);
  const std::optional<slots::Slot> end = ParseSlotNumber(last);
  if (!begin.has_value() || !end.has_value() || *begin > *end) return false;
  slots->AddRange(*begin, *end);
  return true;
}

}  // namespace

absl::StatusOr<bool> SlotCommandRunner::Take(Args words) {
  constexpr std::string_view kCluster = "cluster";
  constexpr std::string_view kTrim = "trimslots";
  const size_t length = words[0].size();
  if (length == kCluster.size() && EqualsIgnoreCase(words[0], kCluster) && words.size() > 2) {
    absl::StatusOr<bool> taken = TakeCluster(words);
    if (!taken.ok() || *taken) return taken;
  } else if (length == kTrim.size() && EqualsIgnoreCase(words[0], kTrim)) {
    absl::Status status = Trim(words);
    if (!status.ok()) return status;
    return true;
  }
  Settle();
  return false;
}

absl::StatusOr<bool> SlotCommandRunner::TakeCluster(Args words) {
  if (EqualsIgnoreCase(words[1], "syncslots")) {
    absl::Status status = Sync(words);
    if (!status.ok()) return status;
    return true;
  }
  if (!alone()) return false;
  if (EqualsIgnoreCase(words[1], "flushslot")) {
    const std::optional<slots::Slot> slot = ParseSlotNumber(words[2]);
    if (!slot.has_value()) return Malformed(words);
    leaving_.Add(*slot);
    return true;
  }
  if (!EqualsIgnoreCase(words[1], "staged")) return false;
  Settle();
  absl::Status status = RunStagedCommand(words, staged_);
  if (!status.ok()) return status;
  return true;
}

// TRIMSLOTS RANGES <count> <first> <last> ...
absl::Status SlotCommandRunner::Trim(Args words) {
  constexpr size_t kHead = 3;
  const bool pairs = words.size() > kHead && (words.size() - kHead) % 2 == 0;
  if (!pairs || !EqualsIgnoreCase(words[1], "ranges")) return Malformed(words);
  slots::SlotSet slots;
  for (size_t i = kHead; i < words.size(); i += 2) {
    if (!AddRange(words[i], words[i + 1], &slots)) return Malformed(words);
  }
  leaving_ |= slots;
  return absl::OkStatus();
}

// CLUSTER SYNCSLOTS ESTABLISH SOURCE <id> NAME <name> SLOTSRANGE <first> <last> ...
// CLUSTER SYNCSLOTS FINISH STATE <state> NAME <name> [MESSAGE <text>]
// A move that failed is finished after its keys have been removed. What else there is concerns the
// two nodes alone.
absl::Status SlotCommandRunner::Sync(Args words) {
  const bool begins = EqualsIgnoreCase(words[2], "establish");
  if (!begins && !EqualsIgnoreCase(words[2], "finish")) return absl::OkStatus();
  std::string name;
  slots::SlotSet slots;
  size_t i = 3;
  while (i + 1 < words.size()) {
    if (EqualsIgnoreCase(words[i], "slotsrange")) {
      ++i;
      while (i + 1 < words.size() && AddRange(words[i], words[i + 1], &slots)) i += 2;
      continue;
    }
    if (EqualsIgnoreCase(words[i], "name")) name = words[i + 1];
    i += 2;
  }
  if (name.empty() || begins == slots.empty()) return Malformed(words);
  if (begins) {
    imports_[name] = slots;
  } else {
    imports_.erase(name);
  }
  return absl::OkStatus();
}

void SlotCommandRunner::Settle() {
  if (!leaving_.empty()) Remove(std::exchange(leaving_, {}));
}

void SlotCommandRunner::Remove(const slots::SlotSet& slots) {
  Keyspace& keyspace = engine_.keyspace;
  ++engine_.stats.keyspace_changes;
  if (!alone()) {
    JournalDeparture(engine_, slots);
    return FlushKeysOfSlots(engine_, slots);
  }
  // Whole databases, which have the higher numbers, are in no hash slot.
  for (int i = 0; i < std::min(keyspace.database_count(), slots::kSlotCount); ++i) {
    Database& database = keyspace.database(i);
    std::vector<std::string> names;
    database.ForEach([&](int, const Entry& entry) {
      if (slots.Contains(slots::HashSlot(entry.key()))) names.emplace_back(entry.key());
    });
    for (const std::string& name : names) {
      const std::string_view words[] = {"DEL", name};
      engine_.journal.Append({.database = i, .origin = Origin::kMigration, .argv = words});
      database.Delete(keyspace.Hash(name), engine_.now_ms, /*lazy=*/true);
      engine_.notifier.Notify(kNotifyGeneric, "del", name, i);
    }
  }
}

void SlotCommandRunner::EndMoves() {
  Settle();
  for (const auto& [name, slots] : std::exchange(imports_, {})) {
    log_.Warning(
        StrCat("The move ", name, " of slots ", slots.ToString(),
               " to this data's writer was not finished: what had come of them is removed"));
    Remove(slots);
  }
  std::vector<slots::PlanId> plans;
  for (const auto& [plan, move] : staged_.moves()) plans.push_back(plan);
  for (const slots::PlanId& plan : plans) {
    const StagedMoves::Move& move = staged_.moves().at(plan);
    const StagedPlan journaled{plan, move.slots, move.known_at};
    if (!move.complete()) {
      staged_.Drop(plan);
    } else if (staged_.Adopt(plan).ok()) {
      log_.Notice(StrCat("Took the keys of slots ", journaled.slots.ToString(),
                         ", which had all come when this data was written"));
    }
    // Without the DROP, the next process would adopt these keys again, over newer writes.
    JournalStagingEnd(engine_, journaled, StagedEnd::kDrop);
  }
}

}  // namespace slotmesh::node
