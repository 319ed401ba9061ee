#include "admin/import/key_comparer.h"

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <utility>

#include "admin/import/key_hash_set.h"
#include "admin/import/pacer.h"
#include "admin/writer/partial_key.h"
#include "node/threads/in_parallel.h"
#include "slots/base/status_macros.h"
#include "slots/hash_slot.h"

namespace slotmesh::admin {

KeyComparer::KeyComparer(const CopySide& source, const CopySide& destination, ReadRate& rate,
                         Options options)
    : options_(std::move(options)), rate_(rate) {
  const size_t parts = std::max(source.parts().size(), destination.parts().size());
  // With two threads, the servers and the tool work at the same time.
  while (readers_.size() < std::clamp<size_t>(parts, 2, kThreadsMax))
    readers_.emplace_back(source, destination, options_.environment);
}

void KeyComparer::SetSides(const CopySide& source, const CopySide& destination) {
  for (Readers& readers : readers_) {
    readers.source.set_side(source);
    readers.destination.set_side(destination);
  }
}

// The writer builds a large value in a temporary key, which is renamed or expires soon.
bool KeyComparer::IsSpared(int database, const std::string& name) const {
  return name.starts_with(kPartialKeyPrefix) || options_.is_spared(database, name);
}

absl::Status KeyComparer::RunJobs(size_t count,
                                  absl::FunctionRef<absl::Status(Readers&, size_t)> job) {
  std::atomic<size_t> next = 0;
  std::vector<absl::Status> results(std::min(count, readers_.size()));
  node::InParallel(results.size(), [&](size_t thread) {
    for (size_t i = next++; i < count; i = next++) {
      results[thread].Update(job(readers_[thread], i));
      if (!results[thread].ok()) next = count;  // No thread starts another job.
    }
  });
  absl::Status status;
  for (const absl::Status& result : results) status.Update(result);
  return status;
}

absl::Status KeyComparer::CompareAll(const Walk& walk, Sink sink) {
  // SCAN may list a key twice, and the destination lists the source's keys again.
  KeyHashSet seen;
  const auto at_source = [&](int database, const std::string& name) {
    const bool is_new = seen.Add(database, name);
    return is_new && !walk.extras_only;
  };
  const auto at_destination = [&](int database, const std::string& name) {
    return !IsSpared(database, name) && seen.Add(database, name);
  };
  RETURN_IF_ERROR(WalkSide(walk, walk.source, &Readers::source, at_source, sink));
  // Only the destination's own listing shows its extra keys.
  return WalkSide(walk, walk.destination, &Readers::destination, at_destination, sink);
}

absl::Status KeyComparer::WalkSide(const Walk& walk, const CopySide& side,
                                   SideReader Readers::*reader, Selector selects, Sink sink) {
  std::vector<std::pair<HostPort, int>> scans;
  for (const int database : walk.databases) {
    for (const CopySide::Part& part : side.parts()) {
      const bool in_scope = walk.scope.databases.contains(database) ||
                            !((part.slots | part.importing) & walk.scope.slots).empty();
      if (in_scope && part.whole_database.value_or(database) == database)
        scans.emplace_back(part.server, database);
    }
  }
  return RunJobs(scans.size(), [&](Readers& readers, size_t index) {
    const int database = scans[index].second;
    const bool whole =
        walk.scope.databases.contains(database) || walk.scope.slots == slots::SlotSet::All();
    std::string cursor = "0";
    do {
      ASSIGN_OR_RETURN(auto names, (readers.*reader).Scan(scans[index].first, database, &cursor));
      std::erase_if(names, [&](const std::string& name) {
        return (!whole && !walk.scope.slots.Contains(slots::HashSlot(name))) ||
               !selects(database, name);
      });
      // The empty report lets the caller read its tracking connections, or cancel.
      RETURN_IF_ERROR(names.empty() ? Report(sink, {}, 0)
                                    : CompareOn(readers, database, names, sink));
    } while (cursor != "0");
    return absl::OkStatus();
  });
}

absl::Status KeyComparer::Compare(const std::set<int>& databases,
                                  absl::Span<const std::string> names, Sink sink) {
  constexpr size_t kJobKeys = ReadBatchSize::kKeysMax;
  return RunJobs((names.size() + kJobKeys - 1) / kJobKeys, [&](Readers& readers, size_t index) {
    for (const int database : databases) {
      RETURN_IF_ERROR(
          CompareOn(readers, database, names.subspan(index * kJobKeys, kJobKeys), sink));
    }
    return absl::OkStatus();
  });
}

absl::Status KeyComparer::CompareOn(Readers& readers, int database,
                                    absl::Span<const std::string> names, Sink sink) {
  const ReadEnvironment& env = options_.environment;
  while (!names.empty()) {
    const absl::Span<const std::string> batch = names.subspan(0, readers.batch.keys());
    names.remove_prefix(batch.size());
    ASSIGN_OR_RETURN(const std::vector<KeyReading> at_source, readers.source.Read(database, batch));
    ASSIGN_OR_RETURN(const std::vector<KeyReading> at_destination,
                     readers.destination.Read(database, batch));
    const int64_t now_ms = absl::ToUnixMillis(env.now());
    std::vector<ComparedKey> notable;
    size_t bytes = 0;
    for (size_t i = 0; i < batch.size(); ++i) {
      const size_t size = std::max(at_source[i].payload.size(), at_destination[i].payload.size());
      bytes += batch[i].size() + size;
      const KeyMatch match = MatchKey(at_source[i], at_destination[i], now_ms);
      if (match == KeyMatch::kExtra && IsSpared(database, batch[i])) continue;
      const bool large = size >= kLargeKeyBytes;
      const bool stream = IsStreamPayload(at_source[i].payload);
      // The verifier must know the large keys and the streams even if they are equal.
      if (match != KeyMatch::kEqual || large || stream)
        notable.push_back({database, batch[i], match, large, stream});
    }
    readers.batch.OnRead(bytes, rate_.batch_bytes());
    RETURN_IF_ERROR(Report(sink, notable, batch.size()));
    const absl::Time until = rate_.Charge(env.now(), bytes);
    while (rate_.NextPause(env.now(), until) > absl::ZeroDuration()) {
      env.sleep(rate_.NextPause(env.now(), until));
      RETURN_IF_ERROR(Report(sink, {}, 0));
    }
  }
  return absl::OkStatus();
}

absl::Status KeyComparer::Report(Sink sink, absl::Span<const ComparedKey> notable,
                                 size_t compared) {
  absl::MutexLock lock(&sink_mutex_);
  sink(notable, compared);
  return options_.environment.cancelled() ? absl::CancelledError("the comparison was cancelled")
                                          : absl::OkStatus();
}

}  // namespace slotmesh::admin
