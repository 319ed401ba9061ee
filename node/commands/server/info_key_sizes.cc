// INFO keysizes: how many keys of each type have a size in each power of two, as Redis 8 shows it.
//
// Redis updates its histograms at every write. Here they are counted on request, so that writes
// cost nothing. A database with more than kKeysCountedMax keys is sampled, and its counts are
// estimates.
#include <array>
#include <bit>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "node/commands/server/info_sections.h"
#include "node/types/hash.h"
#include "node/types/list.h"
#include "node/types/set.h"
#include "node/types/zset.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr size_t kKeysCountedMax = 10'000;
constexpr std::array<std::string_view, 5> kFields = {"strings_sizes", "lists_items", "sets_items",
                                                     "zsets_items", "hashes_items"};

// Bin 0 counts empty strings. Bin n counts the sizes from 2^(n-1) to 2^n - 1.
using Histogram = std::array<uint64_t, 65>;

template <typename T>
uint64_t ItemsOf(const Entry& entry) {
  return static_cast<const T*>(entry.object())->size();
}

// The index into kFields and the size. Nothing for the other types.
std::optional<std::pair<size_t, uint64_t>> Measure(const Entry& entry) {
  if (entry.is_string()) return {{0, entry.string_length()}};
  if (entry.kind() == List::kKind) return {{1, ItemsOf<List>(entry)}};
  if (entry.kind() == Set::kKind) return {{2, ItemsOf<Set>(entry)}};
  if (entry.kind() == Zset::kKind) return {{3, ItemsOf<Zset>(entry)}};
  if (entry.kind() == Hash::kKind) return {{4, ItemsOf<Hash>(entry)}};
  return std::nullopt;
}

// "0", "1", "2", ..., "512", "1K", "2K", ...
std::string BinName(size_t bin) {
  constexpr std::array<std::string_view, 7> kUnits = {"", "K", "M", "G", "T", "P", "E"};
  return bin == 0 ? "0" : StrCat(1 << (bin - 1) % 10, kUnits[(bin - 1) / 10]);
}

}  // namespace

void WriteKeySizes(Engine& engine, const Database& database, int64_t number, InfoText& text) {
  std::array<Histogram, kFields.size()> histograms = {};
  uint64_t counted = 0;
  const auto count = [&](int, const Entry& entry) {
    ++counted;
    if (const auto size = Measure(entry)) ++histograms[size->first][std::bit_width(size->second)];
  };
  if (database.size() <= kKeysCountedMax) {
    database.ForEach(count);
  } else {
    database.Sample(engine.random, kKeysCountedMax, count);
  }
  for (size_t type = 0; type < kFields.size(); ++type) {
    std::string bins;
    for (size_t bin = 0; bin < histograms[type].size(); ++bin) {
      if (histograms[type][bin] == 0) continue;
      const uint64_t keys = histograms[type][bin] * database.size() / counted;
      bins += StrCat(bins.empty() ? "" : ",", BinName(bin), "=", keys);
    }
    if (bins.empty()) continue;
    text.Add(StrCat("db", number, "_distrib_", kFields[type]), std::string_view(bins));
  }
}

void InfoKeySizes(const InfoSource& source, InfoText& text) {
  text.Section("Keysizes");
  if (source.single != nullptr) {
    for (const auto& [number, lines] : source.single->databases) text.AddLines(lines.key_sizes);
    return;
  }
  for (int i = 0; i < source.engine.keyspace.database_count(); ++i) {
    const Database& database = source.engine.keyspace.database(i);
    if (database.size() > 0) WriteKeySizes(source.engine, database, i, text);
  }
}

}  // namespace slotmesh::node
