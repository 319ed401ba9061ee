#include "admin/import/key_comparer.h"

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <utility>

#include "admin/import/key_names.h"
#include "admin/import/pacer.h"
#include "admin/writer/partial_key.h"
#include "node/threads/in_parallel.h"
#include "slots/hash_slot.h"

namespace slotmesh::admin {

KeyComparer::KeyComparer(const CopySide& source, const CopySide& destination, ReadRate& rate,
                         Options options)
    : options_(std::move(options)), rate_(rate) {
  const size_t parts = std::max(source.parts().size(), destination.parts().size());
  // With two lanes, the servers and the tool work at the same time.
  while (lanes_.size() < std::clamp<size_t>(parts, 2, kLanesMax))
    lanes_.emplace_back(source, destination, options_.environment);
}

void KeyComparer::SetSides(const CopySide& source, const CopySide& destination) {
  for (Lane& lane : lanes_) {
    lane.source.set_side(source);
    lane.destination.set_side(destination);
  }
}

// A temporary key of a large value is being written, or expires soon.
bool KeyComparer::IsSpared(int database, const std::string& name) const {
  return name.starts_with(kPartialKeyPrefix) || options_.is_spared(database, name);
}

absl::Status KeyComparer::RunJobs(size_t count,
                                  absl::FunctionRef<absl::Status(Lane&, size_t)> job) {
  std::atomic<size_t> next = 0;
  std::vector<absl::Status> results(std::min(count, lanes_.size()));
  node::InParallel(results.size(), [&](size_t lane) {
    for (size_t i = next++; i < count; i = next++) {
      results[lane].Update(job(lanes_[lane], i));
      if (!results[lane].ok()) next = count;
    }
  });
  absl::Status status;
  for (const absl::Status& result : results) status.Update(result);
  return status;
}

absl::Status KeyComparer::CompareAll(const Walk& walk, Sink sink) {
  KeyNames seen;
  const auto at_source = [&](int database, const std::string& name) {
    return seen.Add(database, name) && !walk.extras_only;
  };
  const auto at_destination = [&](int database, const std::string& name) {
    return !IsSpared(database, name) && seen.Add(database, name);
  };
  absl::Status done = WalkSide(walk, walk.source, &Lane::source, at_source, sink);
  return done.ok() ? WalkSide(walk, walk.destination, &Lane::destination, at_destination, sink)
                   : done;
}

absl::Status KeyComparer::WalkSide(const Walk& walk, const CopySide& side, SideReader Lane::*reader,
                                   Selector selects, Sink sink) {
  std::vector<std::pair<HostPort, int>> scans;
  for (const int database : walk.databases) {
    for (const CopySide::Part& part : side.parts()) {
      const bool in_scope = walk.scope.databases.contains(database) ||
                            !((part.slots | part.arriving) & walk.scope.slots).empty();
      if (in_scope && part.only.value_or(database) == database)
        scans.emplace_back(part.server, database);
    }
  }
  return RunJobs(scans.size(), [&](Lane& lane, size_t index) {
    const int database = scans[index].second;
    const bool whole =
        walk.scope.databases.contains(database) || walk.scope.slots == slots::SlotSet::All();
    std::string cursor = "0";
    absl::Status done;
    do {
      auto names = (lane.*reader).Scan(scans[index].first, database, &cursor);
      if (!names.ok()) return names.status();
      std::erase_if(*names, [&](const std::string& name) {
        return (!whole && !walk.scope.slots.Contains(slots::HashSlot(name))) ||
               !selects(database, name);
      });
      done = names->empty() ? Report(sink, {}, 0) : CompareOn(lane, database, *names, sink);
    } while (done.ok() && cursor != "0");
    return done;
  });
}

absl::Status KeyComparer::Compare(const std::set<int>& databases,
                                  absl::Span<const std::string> names, Sink sink) {
  constexpr size_t kJobKeys = ReadBatchSize::kKeysMax;
  return RunJobs((names.size() + kJobKeys - 1) / kJobKeys, [&](Lane& lane, size_t index) {
    for (const int database : databases) {
      absl::Status done =
          CompareOn(lane, database, names.subspan(index * kJobKeys, kJobKeys), sink);
      if (!done.ok()) return done;
    }
    return absl::OkStatus();
  });
}

absl::Status KeyComparer::CompareOn(Lane& lane, int database, absl::Span<const std::string> names,
                                    Sink sink) {
  const ReadEnvironment& env = options_.environment;
  absl::Status done;
  while (done.ok() && !names.empty()) {
    const absl::Span<const std::string> batch = names.subspan(0, lane.batch.keys());
    names.remove_prefix(batch.size());
    const absl::StatusOr<std::vector<KeyReading>> wanted = lane.source.Read(database, batch);
    if (!wanted.ok()) return wanted.status();
    const absl::StatusOr<std::vector<KeyReading>> held = lane.destination.Read(database, batch);
    if (!held.ok()) return held.status();
    const int64_t now_ms = absl::ToUnixMillis(env.now());
    std::vector<ComparedKey> notable;
    size_t bytes = 0;
    for (size_t i = 0; i < batch.size(); ++i) {
      const size_t size = std::max((*wanted)[i].payload.size(), (*held)[i].payload.size());
      bytes += batch[i].size() + size;
      const KeyMatch match = MatchKey((*wanted)[i], (*held)[i], now_ms);
      if (match == KeyMatch::kExtra && IsSpared(database, batch[i])) continue;
      const bool large = size >= kLargeKeyBytes;
      const bool stream = IsStreamPayload((*wanted)[i].payload);
      if (match != KeyMatch::kEqual || large || stream)
        notable.push_back({database, batch[i], match, large, stream});
    }
    lane.batch.OnRead(bytes, rate_.batch_bytes());
    done = Report(sink, notable, batch.size());
    const absl::Time until = rate_.Charge(env.now(), bytes);
    while (done.ok() && rate_.NextPause(env.now(), until) > absl::ZeroDuration()) {
      env.sleep(rate_.NextPause(env.now(), until));
      done = Report(sink, {}, 0);
    }
  }
  return done;
}

absl::Status KeyComparer::Report(Sink sink, absl::Span<const ComparedKey> notable,
                                 size_t compared) {
  absl::MutexLock lock(&sink_mutex_);
  sink(notable, compared);
  return options_.environment.cancelled() ? absl::CancelledError("the comparison was cancelled")
                                          : absl::OkStatus();
}

}  // namespace slotmesh::admin
