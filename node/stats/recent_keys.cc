#include "node/stats/recent_keys.h"

#include <algorithm>
#include <cstring>
#include <set>
#include <utility>

namespace slotmesh::node {

void RecentKeys::Add(Place place, std::string_view name, uint64_t requests, uint64_t nanos,
                     bool slow) {
  scratch_.assign(reinterpret_cast<const char*>(&place), sizeof(place));
  scratch_.append(name.substr(0, kNameBytesMax));
  current_.requests.Add(scratch_, requests);
  (slow ? slow_nanos_ : current_.nanos).Add(scratch_, nanos);
}

void RecentKeys::Tick(int64_t now_ms, double slow_factor) {
  for (const TopKeys::Sum& sum : std::exchange(slow_nanos_, {}).Greatest(TopKeys::kKeysMax))
    current_.nanos.Add(sum.key,
                       static_cast<uint64_t>(static_cast<double>(sum.amount) * slow_factor));
  if (now_ms - current_.begin_ms < kGenerationMillis) return;
  previous_ = std::exchange(current_, {.begin_ms = now_ms});
}

void RecentKeys::Restart(int64_t now_ms) {
  slow_nanos_ = {};
  previous_ = current_ = {.begin_ms = now_ms};
}

std::vector<RecentKeys::Key> RecentKeys::Hottest(size_t count, int64_t now_ms) const {
  std::set<std::string> names;
  for (const TopKeys* const top :
       {&current_.requests, &current_.nanos, &previous_.requests, &previous_.nanos}) {
    for (TopKeys::Sum& sum : top->Greatest(count)) names.insert(std::move(sum.key));
  }
  const double seconds = std::max(1.0, static_cast<double>(now_ms - previous_.begin_ms) / 1000);
  const auto rate = [&](TopKeys Generation::*top, const std::string& name) {
    return static_cast<double>((current_.*top).SumOf(name) + (previous_.*top).SumOf(name)) /
           seconds;
  };
  std::vector<Key> keys;
  for (const std::string& name : names) {
    Key& key = keys.emplace_back(Key{.name = name.substr(sizeof(Place)),
                                     .requests = rate(&Generation::requests, name),
                                     .nanos = rate(&Generation::nanos, name)});
    std::memcpy(static_cast<void*>(&key.place), name.data(), sizeof(Place));
  }
  return keys;
}

}  // namespace slotmesh::node
