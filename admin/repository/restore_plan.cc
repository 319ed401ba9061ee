#include "admin/repository/restore_plan.h"

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <utility>

#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::backup {
namespace {

using Part = RestorePlan::Part;

// The skew is measured to about a second, and a map takes a moment to reach all shards.
constexpr int64_t kUnmeasuredSkewMillis = 2000;

// A shard's log ends when its last slot leaves. The other shards may learn of that move later, and
// their maps list the shard until then.
bool WasEmptiedAfter(const ShardLog& log, int64_t ms, const ShardState& newest) {
  bool emptied = false;
  log.ForEachStateBefore(ms, [&](const StateChange& last) {
    emptied = last.state.slots.empty() && last.state.map_version() > newest.map_version();
    return false;
  });
  return emptied;
}

// The next state counts too, because a primary that is down or cut off misses a new shard.
bool Knows(const Part& one, const Part& other) {
  if (std::ranges::binary_search(one.cut.state->shards, other.log->shard())) return true;
  const ShardState* const next = one.log->StateAfter(one.cut);
  return next != nullptr && std::ranges::binary_search(next->shards, other.log->shard());
}

// A shard of a copy lists shards of the original, which do not know it.
bool IsDisowned(const Part& one, const std::vector<Part>& cuts) {
  return std::ranges::any_of(cuts, [&one](const Part& other) {
    return std::ranges::binary_search(one.cut.state->shards, other.log->shard()) &&
           !Knows(other, one);
  });
}

// Keeps the longest recorded shard that no other one disowns, and all that it knows, directly or
// through others. Turns the other cuts into overlays, because a new shard may import a slot key by
// key before any map lists it.
void DemoteForeignShards(std::vector<Part>& cuts) {
  std::multimap<int64_t, Part*> oldest_first;
  for (Part& one : cuts) {
    if (!one.cut.state->slots.empty())
      oldest_first.emplace(one.log->Summarize(one.cut.run).lineage_start_ms, &one);
  }
  const auto anchor = std::ranges::find_if(
      oldest_first, [&cuts](const auto& one) { return !IsDisowned(*one.second, cuts); });
  if (anchor == oldest_first.end()) return;
  for (Part& one : cuts) one.overlay = &one != anchor->second;
  std::vector<const Part*> members = {anchor->second};
  for (size_t i = 0; i < members.size(); ++i) {
    for (Part& one : cuts) {
      if (!one.overlay || !Knows(*members[i], one)) continue;
      one.overlay = false;
      members.push_back(&one);
    }
  }
}

// True if the map of one of the `cuts` has listed the shard up to its moment.
bool WasMember(const ShardLog& log, const std::vector<Part>& cuts) {
  return std::ranges::any_of(cuts, [&log](const Part& member) {
    bool listed = false;
    member.log->ForEachStateBefore(member.cut.ms, [&](const StateChange& change) {
      listed = std::ranges::binary_search(change.state.shards, log.shard());
      return !listed;
    });
    return listed;
  });
}

// The cut of each shard that has one, with the newest map first and the overlays last. Empty if one
// is lacking.
std::vector<Part> CutsAt(absl::Span<const ShardLog> logs, int64_t ms) {
  std::vector<Part> cuts;
  std::vector<std::string> shards;
  std::vector<const ShardLog*> without_cut;
  for (const ShardLog& log : logs) {
    const std::optional<ShardLog::Cut> cut = log.Find(ms);
    if (!cut.has_value()) {
      without_cut.push_back(&log);
      continue;
    }
    cuts.push_back({.log = &log, .cut = *cut});
    shards.push_back(log.shard());
  }
  DemoteForeignShards(cuts);
  std::ranges::stable_sort(cuts, std::greater(), [](const Part& one) {
    return std::pair(!one.overlay, one.cut.state->map_version());
  });
  if (cuts.empty()) return {};
  const ShardState& newest = *cuts[0].cut.state;
  for (const ShardLog* const log : without_cut) {
    if (WasEmptiedAfter(*log, ms, newest)) shards.push_back(log->shard());
  }
  std::ranges::sort(shards);
  return std::ranges::includes(shards, newest.shards) ? cuts : std::vector<Part>();
}

// A slot that cannot be taken from its owner's cut at the wanted moment.
struct Displaced {
  const ShardLog* log = nullptr;
  int64_t ms = 0;  // The last moment at which that shard gives it.
  const ShardState* state = nullptr;
  bool has_overlay = false;
};
using DisplacedSlots = std::map<slots::Slot, Displaced>;

// Finds the last moment at which `log` had each of the `missing` slots. A slot that has been
// without an owner since is a new one.
void FindSources(const ShardLog& log, int64_t ms, slots::SlotSet missing, DisplacedSlots* found) {
  int64_t until_ms = ms;
  log.ForEachStateBefore(ms, [&](const StateChange& change) {
    (missing & change.state.slots).ForEach([&](slots::Slot slot) {
      Displaced& source = (*found)[slot];
      if (source.log == nullptr || source.state->map_version() < change.state.map_version()) {
        source = {&log, until_ms, &change.state};
      }
    });
    missing &= change.state.assigned - change.state.slots;
    until_ms = change.ms - 1;
    return !missing.empty();
  });
}

// Keys of an open slot move one way. The source's cut must therefore precede the target's, whatever
// the clocks say. If the slot was still closed at `safe_ms`, the source alone has it exactly.
void PrecedeTarget(slots::Slot slot, int64_t safe_ms, Displaced* source) {
  Displaced earlier = *source;
  bool closed = false;
  source->log->ForEachStateBefore(source->ms, [&](const StateChange& change) {
    if (!change.state.slots.Contains(slot)) return false;
    closed = !std::ranges::contains(change.state.open, slot);
    if (closed) return false;
    earlier.ms = std::min(earlier.ms, std::max(change.ms - 1, safe_ms));
    return change.ms > safe_ms;
  });
  const std::optional<ShardLog::Cut> cut = source->log->Find(earlier.ms);
  const bool usable = cut.has_value() && cut->state->slots.Contains(slot);
  if (usable) source->ms = earlier.ms;
  source->has_overlay = !usable || !closed;
}

// Each further cut costs a replay, so slots of one shard share a cut that is up to `slack_ms`
// older.
absl::Status AddDisplaced(const DisplacedSlots& displaced, int64_t slack_ms,
                          std::vector<Part>* parts) {
  std::vector<std::pair<slots::Slot, Displaced>> oldest_first(displaced.begin(), displaced.end());
  std::ranges::stable_sort(oldest_first, {}, [](const auto& one) { return one.second.ms; });
  for (const auto& one : oldest_first) {
    const slots::Slot slot = one.first;
    const Displaced& source = one.second;
    const auto fits = std::ranges::find_if(*parts, [&](const Part& part) {
      return part.log == source.log && !part.overlay && part.cut.ms <= source.ms &&
             part.cut.ms >= source.ms - slack_ms && part.cut.state->slots.Contains(slot) &&
             (source.has_overlay || !std::ranges::contains(part.cut.state->open, slot));
    });
    if (fits != parts->end()) {
      fits->slots.Add(slot);
      continue;
    }
    const std::optional<ShardLog::Cut> cut = source.log->Find(source.ms);
    if (!cut.has_value() || !cut->state->slots.Contains(slot)) {
      return absl::FailedPreconditionError(StrCat("slot ", slot, " was leaving shard ",
                                                  source.log->shard(),
                                                  ", whose log has a gap there"));
    }
    parts->push_back({source.log, *cut, slots::SlotSet::Of(slot, slot)});
  }
  return absl::OkStatus();
}

}  // namespace

std::vector<TimeRange> RestorableRanges(absl::Span<const ShardLog> logs) {
  std::vector<int64_t> times;
  for (const ShardLog& log : logs) {
    const std::vector<int64_t> own = log.Breakpoints();
    times.insert(times.end(), own.begin(), own.end());
  }
  std::ranges::sort(times);
  std::vector<TimeRange> ranges;
  for (size_t i = 0; i + 1 < times.size(); ++i) {
    if (times[i] == times[i + 1] || !PlanRestore(logs, times[i]).ok()) continue;
    if (ranges.empty() || ranges.back().last_ms + 1 < times[i]) ranges.push_back({times[i]});
    ranges.back().last_ms = times[i + 1] - 1;
  }
  return ranges;
}

absl::StatusOr<RestorePlan> PlanRestore(absl::Span<const ShardLog> logs, int64_t ms) {
  RestorePlan plan{.parts = CutsAt(logs, ms)};
  if (plan.parts.empty()) return absl::FailedPreconditionError("a shard has not recorded it");
  for (const Part& part : plan.parts)
    plan.skew_ms = std::max(plan.skew_ms, part.cut.state->skew_ms);
  std::vector<Part> overlays = plan.parts;
  std::erase_if(plan.parts, [](const Part& part) { return part.overlay; });
  slots::SlotSet missing = plan.parts[0].cut.state->assigned;
  DisplacedSlots displaced;
  for (Part& part : plan.parts) {
    const ShardState& state = *part.cut.state;
    part.slots = state.slots & missing;
    missing -= part.slots;
    for (const slots::Slot slot : state.open) {
      if (part.slots.Contains(slot)) displaced[slot] = {part.log, ms, &state};
      part.slots.Remove(slot);
    }
  }
  for (const ShardLog& log : logs) {
    if (!missing.empty() && WasMember(log, plan.parts)) FindSources(log, ms, missing, &displaced);
  }
  for (const auto& [slot, source] : displaced) missing.Remove(slot);
  if (!missing.empty()) {
    return absl::FailedPreconditionError(
        StrCat("no shard's log has the slots ", missing.ToString(), " at that moment"));
  }
  const int64_t slack_ms = plan.skew_ms + kUnmeasuredSkewMillis;
  for (Part& overlay : overlays) overlay = {overlay.log, overlay.cut, {}, /*overlay=*/true};
  for (auto& [slot, source] : displaced) {
    if (std::ranges::contains(source.state->open, slot)) {
      PrecedeTarget(slot, ms - slack_ms, &source);
    }
    for (Part& overlay : overlays) {
      if (source.has_overlay && std::ranges::contains(overlay.cut.state->importing, slot)) {
        overlay.slots.Add(slot);
      }
    }
  }
  RETURN_IF_ERROR(AddDisplaced(displaced, slack_ms, &plan.parts));
  plan.parts.insert(plan.parts.end(), overlays.begin(), overlays.end());
  std::erase_if(plan.parts, [](const Part& part) { return part.slots.empty(); });
  return plan;
}

}  // namespace slotmesh::backup
