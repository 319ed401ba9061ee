#include "admin/repository/shard_log.h"

#include <algorithm>
#include <map>
#include <utility>

#include "slots/strings.h"

namespace slotmesh::backup {
namespace {

// Reads one object into *record. Returns false after it has appended the object's fault.
template <typename Record>
absl::StatusOr<bool> ReadRecord(Repository& repository, const std::string& name, Record* record,
                                std::vector<absl::Status>* faults) {
  const absl::StatusOr<std::string> text = repository.Get(name);
  if (!text.ok() && !IsFaultOfObject(text.status())) return text.status();
  std::optional<Record> parsed = text.ok() ? FromJson<Record>(*text) : std::nullopt;
  if (parsed.has_value()) {
    *record = *std::move(parsed);
    return true;
  }
  faults->push_back(text.ok() ? repository.Malformed(name)
                              : absl::DataLossError(text.status().message()));
  return false;
}

// The number of items for which `before` holds. REQUIRES: they come first.
template <typename Items, typename Before>
size_t CountWhile(const Items& items, Before before) {
  return static_cast<size_t>(std::partition_point(items.begin(), items.end(), before) -
                             items.begin());
}

}  // namespace

absl::StatusOr<ShardObjects> ReadShardObjects(Repository& repository, const std::string& shard,
                                              std::vector<absl::Status>* faults) {
  const ShardFolders folders(shard);
  ShardObjects objects{.shard = shard};
  const auto bases = repository.List(folders.bases);
  const auto segments = bases.ok() ? repository.List(folders.log) : bases.status();
  if (!segments.ok()) return segments.status();
  for (const std::string& name : *bases) {
    const std::optional<BaseName> parsed = BaseName::Parse(name);
    if (!parsed.has_value()) continue;
    Base base{.name = *parsed};
    const auto read =
        ReadRecord(repository, StrCat(folders.bases, "/", name), &base.manifest, faults);
    if (!read.ok()) return read.status();
    if (*read) objects.bases.push_back(std::move(base));
  }
  for (const std::string& name : *segments) {
    const std::optional<Segment> segment = Segment::Parse(name);
    if (!segment.has_value()) continue;
    if (segment->has_states) {
      ShardObjects::States states{.run = segment->run};
      const auto read =
          ReadRecord(repository, StrCat(folders.states, "/", name), &states.changes, faults);
      if (!read.ok()) return read.status();
      if (!*read) continue;
      objects.states.push_back(std::move(states));
    }
    objects.segments.push_back(*segment);
  }
  return objects;
}

ShardLog::ShardLog(ShardObjects objects, bool with_discarded)
    : shard_(std::move(objects.shard)), with_discarded_(with_discarded) {
  std::map<RunId, Run> runs;
  std::ranges::sort(objects.segments);
  for (const Segment& segment : objects.segments) {
    Run& run = runs[segment.run];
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
  for (auto& [id, run] : runs) {
    if (run.segments.empty()) continue;
    run.id = id;
    std::ranges::sort(run.bases, {}, &Base::name);
    std::ranges::sort(run.marked);
    std::ranges::stable_sort(run.states, {}, &StateChange::offset);
    runs_.push_back(std::move(run));
  }
  LinkRuns();
}

void ShardLog::LinkRuns() {
  // The runs between this one and the last run that was visited are discarded.
  size_t continued = runs_.size();
  for (size_t i = runs_.size(); i-- > 0;) {
    Run& run = runs_[i];
    run.discarded = i > continued;
    const ShardState* const state = run.states.empty() ? nullptr : &run.states.front().state;
    if (state != nullptr && state->fork.has_value()) {
      const size_t parent =
          CountWhile(runs_, [&](const Run& one) { return one.id < state->fork->run; });
      if (parent < i && runs_[parent].id == state->fork->run) run.parent = parent;
      run.fork = state->fork->offset;
    }
    if (run.discarded) continue;
    continued = run.parent.value_or(runs_.size());
    if (run.parent.has_value()) runs_[*run.parent].limit = run.fork;
    if (state != nullptr && state->resumes && i > 0) runs_[i - 1].resumed = true;
  }
}

std::optional<ShardLog::Place> ShardLog::Locate(int64_t ms) const {
  const auto run = std::find_if(runs_.rbegin(), runs_.rend(), [&](const Run& one) {
    return one.id.start_ms <= ms && (with_discarded_ || !one.discarded);
  });
  if (run == runs_.rend()) return std::nullopt;
  const uint64_t limit = LimitOf(*run);
  const std::vector<Segment>& segments = run->segments;
  const size_t next = CountWhile(
      segments, [&](const Segment& one) { return one.first_ms <= ms && one.begin < limit; });
  if (next == 0) return std::nullopt;
  const Segment& segment = segments[next - 1];
  const bool continues =
      next < segments.size() ? segments[next].begin <= segment.end : run->resumed;
  if (ms > segment.last_ms && !continues && segment.end < run->limit) return std::nullopt;
  uint64_t offset = ms >= segment.last_ms ? segment.end : segment.begin;
  const size_t states =
      CountWhile(run->states, [ms](const StateChange& one) { return one.ms <= ms; });
  // The state of a base does not count, because a replica's base may follow its last mark.
  for (size_t i = states; i-- > 0 && run->states[i].offset > offset;) {
    if (std::ranges::binary_search(run->marked, run->states[i].offset))
      offset = run->states[i].offset;
  }
  return Place{static_cast<size_t>(runs_.rend() - run) - 1, next - 1, std::min(offset, limit)};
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
    const uint64_t span_begin = run.span_begin[place.segment];
    const auto base = std::find_if(run.bases.rbegin(), run.bases.rend(), [&](const Base& one) {
      const uint64_t offset = one.name.position.offset;
      return offset >= span_begin && offset <= place.offset;
    });
    const bool found = base != run.bases.rend();
    const uint64_t from = found ? base->name.position.offset : span_begin;
    for (size_t i = place.segment + 1; steps != nullptr && i-- > 0 && run.segments[i].end > from;) {
      steps->push_back({run.segments[i], limit});
    }
    if (found && steps != nullptr) std::ranges::reverse(*steps);
    if (found) return &*base;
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
  return Cut{ms, base, &run.states[states - 1].state};
}

std::vector<ShardLog::Step> ShardLog::StepsOf(const Cut& cut) const {
  std::vector<Step> steps;
  if (const auto place = Locate(cut.ms)) WalkToBase(*place, LimitOf(runs_[place->run]), &steps);
  return steps;
}

const Base* ShardLog::StepsTo(const Base& base, std::vector<Step>* steps) const {
  const Position& end = base.name.position;
  const size_t run = CountWhile(runs_, [&](const Run& one) { return one.id < end.run; });
  // The bytes behind a fork may be those of the next run.
  if (run == runs_.size() || end.offset > runs_[run].limit) return nullptr;
  const std::optional<Place> place = PlaceOf(run, end.offset);
  if (!place.has_value() || end.offset == 0) return nullptr;
  return WalkToBase({place->run, place->segment, end.offset - 1}, end.offset, steps);
}

void ShardLog::ForEachStateBefore(int64_t ms,
                                  absl::FunctionRef<bool(const StateChange&)> visit) const {
  for (auto run = runs_.rbegin(); run != runs_.rend(); ++run) {
    if (run->discarded && !with_discarded_) continue;
    for (auto change = run->states.rbegin(); change != run->states.rend(); ++change) {
      if (change->ms <= ms && change->offset <= LimitOf(*run) && !visit(*change)) return;
    }
  }
}

std::vector<int64_t> ShardLog::Breakpoints() const {
  std::vector<int64_t> times;
  for (size_t r = 0; r < runs_.size(); ++r) {
    const Run& run = runs_[r];
    times.push_back(run.id.start_ms);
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
  int64_t last = 0;
  for (const Run& run : runs_) last = std::max(last, run.segments.back().last_ms);
  return last;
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

std::vector<ShardLog::Hole> ShardLog::Holes() const {
  std::vector<Hole> holes;
  for (const Run& run : runs_) {
    for (size_t i = 1; i < run.segments.size(); ++i) {
      const Segment& before = run.segments[i - 1];
      const bool needed = !run.discarded && before.end < run.limit;
      if (needed && run.segments[i].begin > before.end) holes.push_back({before, run.segments[i]});
    }
  }
  return holes;
}

absl::Status HoleError(const ShardLog& log, const ShardLog::Hole& hole) {
  return absl::DataLossError(StrCat(ShardFolders(log.shard()).log, " lacks the segments between ",
                                    hole.before.Name(), " and ", hole.after.Name()));
}

}  // namespace slotmesh::backup
