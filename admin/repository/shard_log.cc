#include "admin/repository/shard_log.h"

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include "slots/base/strings.h"

namespace slotmesh::backup {
namespace {

// The number of items for which `before` holds. REQUIRES: they come first.
template <typename Items, typename Before>
size_t CountWhile(const Items& items, Before before) {
  return static_cast<size_t>(std::partition_point(items.begin(), items.end(), before) -
                             items.begin());
}

}  // namespace

ShardLog::ShardLog(ShardObjects objects, bool with_discarded)
    : shard_(std::move(objects.shard)),
      with_discarded_(with_discarded),
      faults_(std::move(objects.faults)),
      damaged_ms_(objects.damaged_ms) {
  std::map<RunId, Run> runs;
  std::ranges::sort(objects.segments);
  for (const Segment& segment : objects.segments) {
    Run& run = runs[segment.run];
    // A promoted replica uploads its spool too, so a segment may add nothing.
    if (!run.segments.empty() && segment.end <= run.segments.back().end) continue;
    const bool follows = !run.segments.empty() && segment.begin <= run.segments.back().end;
    run.span_begin.push_back(follows ? run.span_begin.back() : segment.begin);
    run.segments.push_back(segment);
  }
  for (ShardObjects::States& states : objects.states) {
    Run& run = runs[states.run];
    for (StateChange& change : states.changes) {
      run.marked.push_back(change.offset);
      run.states.push_back(std::move(change));
    }
  }
  for (Base& base : objects.bases) {
    Run& run = runs[base.name.position.run];
    run.states.push_back({base.name.position.offset, base.name.ms, base.manifest.state});
    run.bases.push_back(std::move(base));
  }
  for (const RunClaim& claim : objects.claims) runs[claim.run].recorders.insert(claim.recorder);
  for (auto& [id, run] : runs) {
    if (run.segments.empty()) continue;
    run.id = id;
    // The states stand in for a lost claim.
    for (const StateChange& change : run.states) {
      if (change.state.recorder != 0) run.recorders.insert(change.state.recorder);
    }
    std::ranges::sort(run.bases, {}, &Base::name);
    std::ranges::sort(run.marked);
    std::ranges::stable_sort(run.states, {}, &StateChange::offset);
    runs_.push_back(std::move(run));
  }
  LinkRuns();
  AssignMoments(SplitIntoLineages());
}

std::optional<size_t> ShardLog::IndexOf(const RunId& id) const {
  const size_t index = CountWhile(runs_, [&id](const Run& one) { return one.id < id; });
  return index < runs_.size() && runs_[index].id == id ? std::optional(index) : std::nullopt;
}

void ShardLog::LinkRuns() {
  std::vector<bool> forked(runs_.size());
  for (Run& run : runs_) {
    const std::optional<Position> fork =
        run.states.empty() ? std::nullopt : run.states.front().state.fork;
    if (!fork.has_value() || fork->run >= run.id) continue;
    run.previous = run.parent = IndexOf(fork->run);
    run.fork = fork->offset;
    if (run.parent.has_value()) forked[*run.parent] = true;
  }
  for (Run& run : runs_) {
    const std::optional<Position> end =
        run.states.empty() ? std::nullopt : run.states.front().state.resumed;
    if (!end.has_value() || end->run >= run.id || run.parent.has_value()) continue;
    const std::optional<size_t> earlier = IndexOf(end->run);
    if (!earlier.has_value()) continue;
    // The restart continues the lineage only if nobody has recorded beyond its point.
    run.starts_stale = forked[*earlier] || runs_[*earlier].segments.back().end > end->offset;
    if (!run.starts_stale) run.previous = earlier;
  }
}

std::vector<std::vector<size_t>> ShardLog::SplitIntoLineages() {
  std::vector<std::vector<size_t>> lineages;
  std::vector<bool> taken(runs_.size());
  for (size_t last = runs_.size(); last-- > 0;) {
    if (taken[last]) continue;
    std::vector<size_t>& lineage = lineages.emplace_back();
    std::optional<size_t> next = last;
    for (; next.has_value() && !taken[*next]; next = runs_[*next].previous) {
      taken[*next] = true;
      if (!lineage.empty() && runs_[lineage.back()].parent == next)
        runs_[*next].limit = runs_[lineage.back()].fork;
      lineage.push_back(*next);
    }
    for (const size_t run : lineage)
      runs_[run].discarded = runs_[lineage.back()].parent.has_value();
  }
  return lineages;
}

void ShardLog::AssignMoments(const std::vector<std::vector<size_t>>& lineages) {
  // A copy must not show in a restart. A longer pause may be a wrong clock's, and hides no history.
  constexpr int64_t kRestartMillisMax = 600'000;
  for (const std::vector<size_t>& lineage : lineages) {
    const RunId& greatest = runs_.back().id;
    for (const size_t run : lineage) {
      // Only an unrelated run of equal rank may outlast the greatest one, which then was a copy.
      // The later times of any other run are those of a wrong clock or of a deposed primary.
      const RunId& id = runs_[run].id;
      const bool may_outlast =
          id == greatest || (&lineage != lineages.data() && id.rank() == greatest.rank());
      if (!runs_[run].discarded) AssignToRun(run, may_outlast ? INT64_MAX : greatest.start_ms - 1);
    }
    if (&lineage == lineages.data()) BridgePauses(kRestartMillisMax);
  }
  BridgePauses(INT64_MAX);
  for (const std::vector<size_t>& lineage : lineages) {
    const bool unused = std::ranges::none_of(tenures_, [&lineage](const Tenure& one) {
      return std::ranges::binary_search(lineage, one.run, std::greater());
    });
    for (const size_t run : lineage) runs_[run].discarded = unused;
  }
  if (!with_discarded_) return;
  const std::vector<Tenure> chosen = std::exchange(tenures_, {});
  for (size_t run = runs_.size(); run-- > 0;) {
    if (runs_[run].discarded) AssignToRun(run, INT64_MAX);
  }
  for (size_t i = lineages.size(); i-- > 1;) {
    for (const size_t run : lineages[i]) AssignToRun(run, INT64_MAX);
  }
  for (const Tenure& tenure : chosen) AssignFree(tenure);
}

void ShardLog::BridgePauses(int64_t longest_ms) {
  for (size_t i = 1; i < tenures_.size(); ++i) {
    const Run& later = runs_[tenures_[i].run];
    if (tenures_[i].first_ms == later.id.start_ms &&
        later.id.start_ms - tenures_[i - 1].last_ms <= longest_ms &&
        Adjoins(runs_[tenures_[i - 1].run], later) && Find(tenures_[i - 1].last_ms).has_value())
      tenures_[i - 1].last_ms = later.id.start_ms - 1;
  }
}

void ShardLog::AssignToRun(size_t run, int64_t until_ms) {
  const std::vector<Segment>& segments = runs_[run].segments;
  const size_t kept =
      CountWhile(segments, [&](const Segment& one) { return one.begin < runs_[run].limit; });
  if (kept > 0)
    AssignFree({runs_[run].id.start_ms, std::min(segments[kept - 1].last_ms, until_ms), run});
}

void ShardLog::AssignFree(Tenure wanted) {
  auto next = std::ranges::lower_bound(tenures_, wanted.first_ms, {}, &Tenure::last_ms);
  for (; wanted.first_ms <= wanted.last_ms; wanted.first_ms = (next++)->last_ms + 1) {
    const int64_t free_ms =
        next == tenures_.end() ? wanted.last_ms : std::min(wanted.last_ms, next->first_ms - 1);
    if (wanted.first_ms <= free_ms)
      next = tenures_.insert(next, {wanted.first_ms, free_ms, wanted.run});
  }
}

bool ShardLog::Adjoins(const Run& earlier, const Run& later) {
  if (later.states.empty()) return false;
  const ShardState& state = later.states.front().state;
  const Position end{earlier.id, earlier.segments.back().end};
  if (state.clock_step_ms.has_value()) return false;
  if (state.fork.has_value()) return state.fork->run == end.run && state.fork->offset <= end.offset;
  return state.resumes && state.resumed.value_or(end) == end;
}

const ShardLog::Tenure* ShardLog::TenureAt(int64_t ms) const {
  const auto tenure = std::ranges::lower_bound(tenures_, ms, {}, &Tenure::last_ms);
  return tenure != tenures_.end() && tenure->first_ms <= ms ? &*tenure : nullptr;
}

std::optional<ShardLog::Place> ShardLog::Locate(int64_t ms) const {
  const Tenure* const tenure = TenureAt(ms);
  if (tenure == nullptr) return std::nullopt;
  const Run* const run = &runs_[tenure->run];
  const uint64_t limit = LimitOf(*run);
  const std::vector<Segment>& segments = run->segments;
  const size_t next = CountWhile(
      segments, [&](const Segment& one) { return one.first_ms <= ms && one.begin < limit; });
  if (next == 0) return std::nullopt;
  const Segment& segment = segments[next - 1];
  const bool before_hole = next < segments.size() && segments[next].begin > segment.end;
  if (ms > segment.last_ms && before_hole && segment.end < run->limit) return std::nullopt;
  // An earlier segment that overlaps this one may have ended by `ms`.
  const size_t ended =
      std::min(next, CountWhile(segments, [ms](const Segment& one) { return one.last_ms <= ms; }));
  uint64_t offset = std::max(segment.begin, ended == 0 ? 0 : segments[ended - 1].end);
  const size_t states =
      CountWhile(run->states, [ms](const StateChange& one) { return one.ms <= ms; });
  // The state of a base does not count, because a replica's base may follow its last mark.
  for (size_t i = states; i-- > 0 && run->states[i].offset > offset;) {
    if (std::ranges::binary_search(run->marked, run->states[i].offset))
      offset = run->states[i].offset;
  }
  return Place{tenure->run, next - 1, std::min(offset, limit)};
}

std::optional<ShardLog::Place> ShardLog::PlaceOf(size_t run, uint64_t offset) const {
  const std::vector<Segment>& segments = runs_[run].segments;
  const size_t index =
      CountWhile(segments, [offset](const Segment& one) { return one.end < offset; });
  if (index == segments.size() || segments[index].begin > offset) return std::nullopt;
  return Place{run, index, offset};
}

const Base* ShardLog::WalkToBase(Place place, uint64_t limit, std::vector<Step>* steps) const {
  while (true) {
    const Run& run = runs_[place.run];
    // The segments of two primaries may be mixed in this run (SAFETY 50).
    if (run.recorders.size() > 1) return nullptr;
    const uint64_t span_begin = run.span_begin[place.segment];
    const auto base = std::find_if(run.bases.rbegin(), run.bases.rend(), [&](const Base& one) {
      const uint64_t offset = one.name.position.offset;
      return offset >= span_begin && offset <= place.offset;
    });
    const bool found = base != run.bases.rend();
    const uint64_t from = found ? base->name.position.offset : span_begin;
    for (size_t i = place.segment + 1; steps != nullptr && i-- > 0 && run.segments[i].end > from;) {
      steps->push_back({run.segments[i], limit, /*precedes_cut=*/true});
    }
    if (found && steps != nullptr) std::ranges::reverse(*steps);
    if (found) return &*base;
    // This run has no usable base. If nothing is missing since its fork, its parent may have one.
    const auto fork =
        run.parent && span_begin <= run.fork ? PlaceOf(*run.parent, run.fork) : std::nullopt;
    if (!fork.has_value()) return nullptr;
    place = *fork;
    limit = run.fork;
  }
}

std::optional<ShardLog::Cut> ShardLog::Find(int64_t ms) const {
  const std::optional<Place> place = Locate(ms);
  if (!place.has_value()) return std::nullopt;
  const Run& run = runs_[place->run];
  const uint64_t limit = LimitOf(run);
  const size_t states = CountWhile(
      run.states, [&](const StateChange& one) { return one.ms <= ms && one.offset <= limit; });
  const Base* const base = WalkToBase(*place, limit, nullptr);
  if (base == nullptr || states == 0) return std::nullopt;
  // A state from before a hole may have changed within it.
  if (run.states[states - 1].offset < run.span_begin[place->segment]) return std::nullopt;
  return Cut{ms, base, &run.states[states - 1].state, run.id};
}

std::vector<ShardLog::Step> ShardLog::StepsOf(const Cut& cut) const {
  std::vector<Step> steps;
  if (const auto place = Locate(cut.ms)) WalkToBase(*place, LimitOf(runs_[place->run]), &steps);
  for (Step& step : steps) step.precedes_cut = step.segment.run != cut.run;
  return steps;
}

const Base* ShardLog::StepsTo(const Base& base, std::vector<Step>* steps) const {
  const Position& end = base.name.position;
  const std::optional<size_t> run = IndexOf(end.run);
  // The bytes behind a fork may be those of the next run.
  if (!run.has_value() || end.offset > runs_[*run].limit) return nullptr;
  const std::optional<Place> place = PlaceOf(*run, end.offset);
  if (!place.has_value() || end.offset == 0) return nullptr;
  return WalkToBase({place->run, place->segment, end.offset - 1}, end.offset, steps);
}

void ShardLog::ForEachStateBefore(int64_t ms,
                                  absl::FunctionRef<bool(const StateChange&)> visit) const {
  for (size_t t = CountWhile(tenures_, [ms](const Tenure& one) { return one.first_ms <= ms; });
       t-- > 0;) {
    const Run& run = runs_[tenures_[t].run];
    const int64_t until_ms = std::min(ms, tenures_[t].last_ms);
    size_t i = CountWhile(run.states, [&](const StateChange& one) {
      return one.ms <= until_ms && one.offset <= LimitOf(run);
    });
    while (i-- > 0) {
      if (!visit(run.states[i])) return;
      if (run.states[i].ms < tenures_[t].first_ms) break;
    }
  }
}

const ShardState* ShardLog::StateAfter(const Cut& cut) const {
  const Tenure* const tenure = TenureAt(cut.ms);
  const Run& run = runs_[tenure->run];
  const auto next = std::ranges::upper_bound(run.states, cut.ms, {}, &StateChange::ms);
  if (next != run.states.end()) return &next->state;
  const Tenure* const later = TenureAt(tenure->last_ms + 1);
  if (later == nullptr || !Adjoins(run, runs_[later->run])) return nullptr;
  return &runs_[later->run].states.front().state;
}

std::vector<int64_t> ShardLog::Breakpoints() const {
  std::vector<int64_t> times;
  for (const Tenure& tenure : tenures_)
    times.insert(times.end(), {tenure.first_ms, tenure.last_ms + 1});
  for (size_t r = 0; r < runs_.size(); ++r) {
    const Run& run = runs_[r];
    for (const StateChange& change : run.states) times.push_back(change.ms);
    for (size_t i = 0; i < run.segments.size(); ++i) {
      const Segment& segment = run.segments[i];
      if (segment.begin == run.span_begin[i]) times.push_back(segment.first_ms);
      const bool ends = i + 1 == run.segments.size() || run.segments[i + 1].begin > segment.end;
      if (ends) times.push_back(segment.last_ms + 1);
    }
    for (const Base& base : run.bases) {
      const std::optional<Place> place = PlaceOf(r, base.name.position.offset);
      if (place.has_value()) times.push_back(run.segments[place->segment].last_ms);
    }
  }
  std::ranges::sort(times);
  times.erase(std::unique(times.begin(), times.end()), times.end());
  return times;
}

int64_t ShardLog::last_ms() const {
  return std::max(damaged_ms_, tenures_.empty() ? 0 : tenures_.back().last_ms);
}

int64_t ShardLog::LastRestorable() const {
  const std::vector<int64_t> times = Breakpoints();
  const auto after = std::find_if(times.rbegin(), times.rend(),
                                  [this](int64_t ms) { return Find(ms - 1).has_value(); });
  return after == times.rend() ? 0 : *after - 1;
}

std::vector<const Base*> ShardLog::Bases() const {
  std::vector<const Base*> bases;
  for (const Run& run : runs_) {
    for (const Base& base : run.bases) bases.push_back(&base);
  }
  return bases;
}

std::vector<ShardLog::Discarded> ShardLog::DiscardedWrites() const {
  std::vector<Discarded> tails;
  for (const Run& run : runs_) {
    const uint64_t kept = run.discarded ? run.segments.front().begin : run.limit;
    const size_t first =
        CountWhile(run.segments, [kept](const Segment& one) { return one.end <= kept; });
    if (first == run.segments.size()) continue;
    const Segment& last = run.segments.back();
    tails.push_back({run.segments[first].first_ms, last.last_ms, last.end - kept});
  }
  return tails;
}

std::optional<ShardLog::Hole> ShardLog::HoleBefore(const Run& run) const {
  if (run.states.empty() || run.discarded) return std::nullopt;
  const ShardState& state = run.states.front().state;
  const std::optional<Position> end = state.fork.has_value() ? state.fork : state.resumed;
  const std::optional<size_t> earlier = end.has_value() ? IndexOf(end->run) : std::nullopt;
  if (!end.has_value() || !earlier.has_value()) return std::nullopt;
  const Hole hole{runs_[*earlier].segments.back(), run.segments.front()};
  // Pruning also removes the start of a run, but only up to a base.
  const bool lacks_start =
      hole.after.first_ms > run.id.start_ms &&
      (run.bases.empty() || run.bases[0].name.position.offset > hole.after.end) &&
      hole.before.last_ms <= hole.after.first_ms;
  return hole.before.end < end->offset || lacks_start ? std::optional(hole) : std::nullopt;
}

std::vector<ShardLog::Hole> ShardLog::Holes() const {
  std::vector<Hole> holes;
  for (const Run& run : runs_) {
    if (const std::optional<Hole> hole = HoleBefore(run)) holes.push_back(*hole);
    for (size_t i = 1; i < run.segments.size(); ++i) {
      const Segment& before = run.segments[i - 1];
      const bool needed = !run.discarded && before.end < run.limit;
      if (needed && run.segments[i].begin > before.end) holes.push_back({before, run.segments[i]});
    }
  }
  return holes;
}

ShardLog::RunSummary ShardLog::Summarize(const RunId& id) const {
  RunSummary summary{id, id.start_ms};
  std::optional<size_t> run = IndexOf(id);
  if (run.has_value()) summary.last_ms = runs_[*run].segments.back().last_ms;
  summary.claimed_twice = run.has_value() && runs_[*run].recorders.size() > 1;
  for (; run.has_value(); run = runs_[*run].previous)
    summary.lineage_start_ms = std::min(summary.lineage_start_ms, runs_[*run].id.start_ms);
  return summary;
}

bool ShardLog::StartsStale(const RunId& id) const {
  const std::optional<size_t> run = IndexOf(id);
  return run.has_value() && runs_[*run].starts_stale;
}

std::optional<RunId> ShardLog::CompetingRunOf(const RunId& id) const {
  if (tenures_.empty() || runs_.back().id < id) return std::nullopt;
  // That is the greatest run, or else the run of equal rank that has outlasted this one.
  const RunId& competing_run =
      runs_.back().id > id ? runs_.back().id : runs_[tenures_.back().run].id;
  return competing_run == id ? std::nullopt : std::optional(competing_run);
}

std::optional<int64_t> ShardLog::MomentBefore(int64_t recorded_ms) const {
  // A run that follows a greater one was recorded before it, by a clock that was ahead.
  std::vector<Tenure> in_order;
  for (const Tenure& tenure : tenures_) {
    if (in_order.empty() || in_order.back().run <= tenure.run) in_order.push_back(tenure);
  }
  int64_t ms = in_order.empty() ? 0 : in_order.back().last_ms;
  for (auto tenure = in_order.rbegin(); tenure != in_order.rend(); ++tenure) {
    const std::vector<Segment>& segments = runs_[tenure->run].segments;
    size_t i =
        CountWhile(segments, [&](const Segment& one) { return one.last_ms <= tenure->last_ms; });
    while (i-- > 0 && segments[i].last_ms >= tenure->first_ms) {
      if (ms - segments[i].last_ms <= kUploadLagMillisMax) recorded_ms -= ms - segments[i].last_ms;
      ms = segments[i].last_ms;
      if (recorded_ms <= 0) return ms;
    }
  }
  return std::nullopt;
}

std::map<RunId, uint64_t> ShardLog::NeededOffsets(int64_t horizon_ms) const {
  std::map<RunId, uint64_t> needed;
  for (const Run& run : runs_) needed[run.id] = UINT64_MAX;
  const auto keep = [&needed](const Position& from) {
    needed[from.run] = std::min(needed[from.run], from.offset);
  };
  const Tenure* const at_horizon = TenureAt(horizon_ms);
  for (size_t r = 0; r < runs_.size(); ++r) {
    const Run& run = runs_[r];
    // A greater run was recorded later, even if a wrong clock says otherwise.
    const bool later = at_horizon != nullptr && r > at_horizon->run;
    if (run.segments.back().last_ms < horizon_ms && (at_horizon == nullptr || r < at_horizon->run))
      continue;
    const size_t begun = CountWhile(run.segments, [&](const Segment& one) {
      return !later && one.first_ms <= horizon_ms && one.begin < run.limit;
    });
    const size_t first = std::max<size_t>(begun, 1) - 1;
    const Place place{r, first, run.segments[first].begin};
    // The rest of a run with two claims could look sound without its start.
    keep({run.id, begun == 0 || run.recorders.size() > 1 ? 0 : place.offset});
    const Base* const base = WalkToBase(place, UINT64_MAX, nullptr);
    if (base == nullptr) {
      // A later base also gives the idle moments just before it, but not their state.
      size_t stated = first;
      while (stated > 0 && !run.segments[stated].has_states) --stated;
      keep({run.id, run.segments[stated].end});
      continue;
    }
    keep(base->name.position);
    std::optional<size_t> on = r;
    for (; on.has_value() && runs_[*on].id != base->name.position.run; on = runs_[*on].parent)
      keep({runs_[*on].id, 0});
  }
  return needed;
}

absl::Status HoleError(const ShardLog& log, const ShardLog::Hole& hole) {
  return absl::DataLossError(StrCat(ShardFolders(log.shard()).log, " lacks the segments between ",
                                    hole.before.Name(), " and ", hole.after.Name()));
}

}  // namespace slotmesh::backup
