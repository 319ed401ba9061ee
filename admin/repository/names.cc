#include "admin/repository/names.h"

#include <vector>

#include "absl/strings/str_split.h"
#include "node/resp/numbers.h"
#include "slots/base/strings.h"
#include "slots/ids.h"

namespace slotmesh::backup {
namespace {

constexpr size_t kRunNumbers = 3;
constexpr size_t kClaimNumbers = kRunNumbers + 1;
constexpr size_t kSegmentNumbers = kRunNumbers + 5;
constexpr size_t kBaseNumbers = kRunNumbers + 3;
constexpr size_t kPieceNumbers = kBaseNumbers + 1;

// Empty unless `name` consists of numbers between dashes. The sum of two of them cannot overflow.
std::vector<int64_t> NumbersOf(std::string_view name) {
  std::vector<int64_t> numbers;
  numbers.reserve(kSegmentNumbers);
  for (const absl::string_view part : absl::StrSplit(ToAbsl(name), '-')) {
    const std::optional<int64_t> number = node::ParseInt64(ToStd(part));
    if (!number.has_value() || *number > INT64_MAX / 2) return {};
    numbers.push_back(*number);
  }
  return numbers;
}

RunId RunOf(const std::vector<int64_t>& numbers) {
  return {static_cast<uint64_t>(numbers[0]), static_cast<uint64_t>(numbers[1]), numbers[2]};
}

}  // namespace

std::optional<RunId> RunId::Parse(std::string_view text) {
  const std::vector<int64_t> numbers = NumbersOf(text);
  return numbers.size() == kRunNumbers ? std::optional(RunOf(numbers)) : std::nullopt;
}

std::string RunId::Text() const { return StrCat(generation, "-", epoch, "-", start_ms); }

std::optional<Segment> Segment::Parse(std::string_view name) {
  const std::vector<int64_t> n = NumbersOf(name);
  if (n.size() != kSegmentNumbers || n[3] >= n[4] || n[5] > n[6] || n[7] > 1) return std::nullopt;
  return Segment{RunOf(n), static_cast<uint64_t>(n[3]), static_cast<uint64_t>(n[4]), n[5], n[6],
                 n[7] == 1};
}

std::string Segment::Name() const {
  return StrCat(run.Text(), "-", begin, "-", end, "-", first_ms, "-", last_ms,
                has_states ? "-1" : "-0");
}

std::optional<BaseName> BaseName::Parse(std::string_view name) {
  const std::vector<int64_t> n = NumbersOf(name);
  if (n.size() != kBaseNumbers) return std::nullopt;
  return BaseName{{RunOf(n), static_cast<uint64_t>(n[3])}, n[4], static_cast<uint64_t>(n[5])};
}

std::string BaseName::Name() const {
  return StrCat(position.run.Text(), "-", position.offset, "-", ms, "-", token);
}

std::optional<RunClaim> RunClaim::Parse(std::string_view name) {
  const std::vector<int64_t> n = NumbersOf(name);
  if (n.size() != kClaimNumbers) return std::nullopt;
  return RunClaim{RunOf(n), static_cast<uint64_t>(n[3])};
}

std::string RunClaim::Name() const { return StrCat(run.Text(), "-", recorder); }

std::optional<Position> EndOfObject(std::string_view name) {
  // An interrupted write to a folder leaves a file with a suffix.
  const std::vector<int64_t> n = NumbersOf(name.substr(0, name.find('.')));
  if (n.size() == kClaimNumbers) return Position{RunOf(n), INT64_MAX};
  if (n.size() == kSegmentNumbers) return Position{RunOf(n), static_cast<uint64_t>(n[4])};
  if (n.size() != kBaseNumbers && n.size() != kPieceNumbers) return std::nullopt;
  return Position{RunOf(n), static_cast<uint64_t>(n[3])};
}

ShardFolders::ShardFolders(std::string_view shard)
    : log(StrCat(kShardsFolder, "/", shard, "/log")),
      states(StrCat(kShardsFolder, "/", shard, "/states")),
      bases(StrCat(kShardsFolder, "/", shard, "/bases")),
      pieces(StrCat(kShardsFolder, "/", shard, "/pieces")) {}

bool IsShardName(std::string_view name) {
  return name == kStandaloneShard || slots::ShardId::FromHex(name).has_value();
}

std::optional<int64_t> TimeOfName(std::string_view name) {
  const std::vector<int64_t> numbers = NumbersOf(name);
  return numbers.empty() ? std::nullopt : std::optional(numbers[0]);
}

}  // namespace slotmesh::backup
