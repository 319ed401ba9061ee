#include "admin/cli/load/prefix_sample.h"

#include <algorithm>
#include <bit>
#include <cmath>

namespace slotmesh::admin {

KeyLoad PrefixSample::PrefixRowOf(const KeyLoad& key) const {
  return {.name = std::string(PrefixOf(key.name, separators_, depth_)),
          .database = key.database,
          .slot = key.whole() ? key.slot : slots::Slot{0},
          .keys = 1,
          .bytes = key.bytes};
}

void PrefixSample::Add(const KeyLoad& key) {
  ++picks_;
  SizeClass& size = sizes_[std::bit_floor(key.bytes)];
  if (!size.rare) return AddCommon({key, key});
  AddSize(key, &size.keys.try_emplace(IdentityOfRow(key), Picks{key}).first->second.sum);
  if (size.keys.size() <= kRareKeysMax) return;
  size.rare = false;
  for (const auto& [identity, picks] : std::exchange(size.keys, {})) AddCommon(picks);
}

void PrefixSample::AddCommon(const Picks& picks) {
  const KeyIdentity prefix = IdentityOfRow(PrefixRowOf(picks.first));
  if (const auto found = prefixes_.find(prefix); found != prefixes_.end()) {
    Picks& known = found->second;
    known.one_key = known.one_key && IdentityOfRow(known.first) == IdentityOfRow(picks.first);
    AddSize(picks.sum, &known.sum);
  } else if (prefixes_.size() < rows_max_) {
    prefixes_.emplace(prefix, picks);
  } else {
    AddSize(picks.sum, &rest_);
  }
}

PrefixSample::Estimate PrefixSample::ScaleTo(uint64_t total) const {
  if (picks_ == 0) return {};
  const double factor = static_cast<double>(total) / static_cast<double>(picks_);
  const auto scaled = [factor](uint64_t amount) -> uint64_t {
    return std::llround(factor * static_cast<double>(amount));
  };
  std::vector<KeyLoad> rows;
  KeyLoad rest = rest_;
  KeyLoad single;  // The keys that are in `rest` and also have a row.
  for (const auto& [prefix, picks] : prefixes_) {
    KeyLoad& row = rows.emplace_back(PrefixRowOf(picks.first));
    if (picks.one_key) {
      AddSize(picks.sum, &rest);
      AddSize(row, &single);
    } else {
      row.keys = std::max<uint64_t>(1, scaled(picks.sum.keys));
      row.bytes = scaled(picks.sum.bytes);
    }
  }
  for (const auto& [least, size] : sizes_) {
    for (const auto& [key, picks] : size.keys) rows.push_back(PrefixRowOf(picks.first));
  }
  return {MergePrefixes(rows),
          {.keys = std::max(scaled(rest.keys), single.keys) - single.keys,
           .bytes = std::max(scaled(rest.bytes), single.bytes) - single.bytes}};
}

}  // namespace slotmesh::admin
