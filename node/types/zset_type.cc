// Sorted sets as the engine sees any value: freeing, measuring, writing and reading.
#include <algorithm>
#include <cmath>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node/codec/rdb_writer.h"
#include "node/data/listpack_repeats.h"
#include "node/data/ziplist_reader.h"
#include "node/resp/numbers.h"
#include "node/types/zset.h"

namespace slotmesh::node {
namespace {

class ZsetValueType final : public CompactTypeFor<Zset> {
 public:
  Encoding EncodingOf(const Object& object) const override {
    return Zset::Of(object).is_small() ? Encoding::kListpack : Encoding::kSkiplist;
  }
  size_t FreeEffort(const Object& object) const override { return Zset::Of(object).Allocations(); }
  RdbType RdbTypeOf(const Object& object) const override {
    return Zset::Of(object).is_small() ? RdbType::kZsetListpack : RdbType::kZset2;
  }
  bool SerialisePart(const Object& object, SerialPlace* place, size_t bytes,
                     RdbWriter& writer) const override;
  Object* Relocate(Object* object, MemoryMover& mover, RelocationPlace* place,
                   const KeyPlace&) const override {
    place->done = Zset::Of(*object).RelocateSome(place, mover);
    return object;
  }
  void Digest(const Object& object, DigestSink& sink) const override;
  bool VisitElements(const Object& object,
                     absl::FunctionRef<void(std::string_view)> visit) const override {
    const Zset& zset = Zset::Of(object);
    zset.Visit(zset.All(), /*reverse=*/false,
               [&](std::string_view member, double) { visit(member); });
    return true;
  }
};

bool ZsetValueType::SerialisePart(const Object& object, SerialPlace* place, size_t bytes,
                                  RdbWriter& writer) const {
  constexpr uint64_t kAtOnce = 64;
  const Zset& zset = Zset::Of(object);
  if (zset.is_small()) {
    std::optional<Listpack> scratch;
    writer.String(zset.AsListpack(scratch));
    return true;
  }
  const size_t begin = writer.size();
  if (!std::exchange(place->begun, true)) writer.Length(zset.size());
  // From the last to the first, as Redis writes them.
  uint64_t left = zset.size() - place->next;
  while (left > 0 && writer.size() - begin < bytes) {
    const uint64_t count = bytes == SIZE_MAX ? left : std::min(left, kAtOnce);
    zset.Visit({left - count, left}, /*reverse=*/true, [&](std::string_view member, double score) {
      writer.String(member);
      writer.BinaryDouble(score);
    });
    left -= count;
  }
  place->next = zset.size() - left;
  return left == 0;
}

void ZsetValueType::Digest(const Object& object, DigestSink& sink) const {
  const Zset& zset = Zset::Of(object);
  zset.Visit(zset.All(), /*reverse=*/false, [&](std::string_view member, double score) {
    char text[kDoubleTextMax];
    sink.Unordered({member, {text, FormatDouble(score, text)}});
  });
}

// Scores as text: a length or a mark, then the digits.
bool TextScore(RdbReader& reader, double* score) {
  constexpr uint8_t kNan = 253;
  constexpr uint8_t kInfinity = 254;
  constexpr uint8_t kMinusInfinity = 255;
  uint8_t length;
  if (!reader.Byte(&length)) return false;
  switch (length) {
    case kNan:
      return reader.Fail("a score is not a number");
    case kInfinity:
      *score = INFINITY;
      return true;
    case kMinusInfinity:
      *score = -INFINITY;
      return true;
    default:
      break;
  }
  std::string_view text;
  if (!reader.Raw(length, &text)) return false;
  const std::optional<double> parsed = ParseDouble(text);
  if (!parsed) return reader.Fail("a score is not a number");
  *score = *parsed;
  return true;
}

bool ReadScore(RdbType form, RdbReader& reader, double* score) {
  if (form == RdbType::kZset) return TextScore(reader, score);
  if (!reader.BinaryDouble(score)) return false;
  return !std::isnan(*score) || reader.Fail("a score is not a number");
}

constexpr const char* kScoredTwice = "a member stands twice";
constexpr const char* kEmptyZset = "an empty sorted set";

// Members one by one, in any order, behind their number.
class ScoresLoader final : public ValueLoader {
 public:
  ScoresLoader(RdbType form, const TypeSettings& settings) : form_(form), settings_(settings) {}

  bool Add(RdbReader& part) override {
    if (zset_ == nullptr && !Begin(part)) return false;
    for (; left_ > 0 && !part.at_end(); --left_) {
      if (!AddMember(part)) return false;
    }
    return AddFirstIntegers(part);
  }
  bool complete() const override { return zset_ != nullptr && left_ == 0; }
  Object* Release() override { return zset_.release(); }

 private:
  bool Begin(RdbReader& part) {
    if (!part.Length(&left_)) return false;
    if (left_ == 0) return part.FailEmpty(kEmptyZset);
    zset_ = std::make_unique<Zset>(settings_, left_, 0);
    zset_->Reserve(left_);
    is_collecting_ = !zset_->is_small();
    return true;
  }

  bool AddMember(RdbReader& part) {
    std::string_view member;
    double score;
    if (!part.String(&member, &scratch_) || !ReadScore(form_, part, &score)) return false;
    if (is_collecting_) {
      const std::optional<int64_t> integer = AsInteger(member);
      if (integer.has_value() && first_integers_.size() < IntegerScores::kSizeMax) {
        first_integers_.push_back(IntegerScore{*integer, score}.row());
        return true;
      }
      if (!AddFirstIntegers(part)) return false;
    }
    const Zset::Spot spot = zset_->Find(member);
    if (spot.found()) return part.Fail(kScoredTwice);
    zset_->Insert(spot, score, settings_);
    return true;
  }

  bool AddFirstIntegers(RdbReader& part) {
    is_collecting_ = false;
    std::vector<IntegerScore::Row> members = std::exchange(first_integers_, {});
    return members.empty() || zset_->AddFirstIntegers(members) || part.Fail(kScoredTwice);
  }

  const RdbType form_;
  const TypeSettings& settings_;
  std::unique_ptr<Zset> zset_;
  uint64_t left_ = 0;
  // The integers at the start of a large set are added together, which is faster.
  bool is_collecting_ = false;
  std::vector<IntegerScore::Row> first_integers_;
  std::string scratch_;
};

// Whether the pairs of a valid listpack are a sorted set.
bool IsSortedSet(const ListpackView& pairs, uint64_t hash_seed) {
  if (pairs.count() % 2 != 0) return false;
  const auto is_before = [](ListpackPos a, ListpackPos b) {
    ListpackText a_scratch;
    ListpackText b_scratch;
    return ListpackView::Get(a).Text(a_scratch) < ListpackView::Get(b).Text(b_scratch);
  };
  ListpackPos previous = nullptr;
  double previous_score = 0;
  for (ListpackPos at = pairs.First(); at != nullptr; at = pairs.Next(at)) {
    const ListpackPos name = std::exchange(at, pairs.Next(at));
    const std::optional<double> score = Zset::ScoreIn(at);
    if (!score) return false;
    if (previous != nullptr &&
        (*score < previous_score || (*score == previous_score && !is_before(previous, name)))) {
      return false;
    }
    previous = name;
    previous_score = *score;
  }
  return !HasRepeatedText(pairs, /*stride=*/2, hash_seed);
}

std::unique_ptr<Zset> FromListpack(const ListpackView& pairs, RdbReader& reader,
                                   const TypeSettings& settings) {
  if (pairs.empty()) {
    reader.FailEmpty(kEmptyZset);
    return nullptr;
  }
  const bool is_small = pairs.count() / 2 <= settings.zset_max_listpack_entries;
  if (std::optional<IntegerScores> integers =
          is_small ? Zset::AsIntegerScores(pairs) : std::nullopt)
    return std::make_unique<Zset>(*std::move(integers));
  if (!IsSortedSet(pairs, settings.hash_seed)) {
    reader.Fail("a listpack that is no sorted set");
    return nullptr;
  }
  if (is_small) return std::make_unique<Zset>(Listpack(pairs.raw()));
  const Zset small{Listpack(pairs.raw())};
  auto zset = std::make_unique<Zset>(settings, small.size(), 0);
  small.Visit(small.All(), /*reverse=*/false,
              [&](std::string_view member, double score) { zset->Put(member, score, settings); });
  return zset;
}

std::unique_ptr<Zset> ReadListpack(RdbReader& reader, const TypeSettings& settings) {
  std::string scratch;
  std::string_view bytes;
  if (!reader.String(&bytes, &scratch)) return nullptr;
  if (!ListpackView::Valid(bytes, /*deep=*/true)) {
    reader.Fail("a malformed listpack");
    return nullptr;
  }
  return FromListpack(ListpackView(reinterpret_cast<const uint8_t*>(bytes.data())), reader,
                      settings);
}

// Members and scores in a ziplist, as Redis wrote them before 7.0.
std::unique_ptr<Zset> ReadPackedZiplist(RdbReader& reader, const TypeSettings& settings) {
  std::string scratch;
  std::string_view bytes;
  if (!reader.String(&bytes, &scratch)) return nullptr;
  Listpack pairs;
  const bool whole = ReadZiplist(bytes, [&](const ListpackValue& value) {
    const ListpackItem item(value);
    if (!pairs.CanGrow(item.EncodedSize())) return false;
    pairs.Append(item);
    return true;
  });
  if (!whole) {
    reader.Fail("a malformed ziplist");
    return nullptr;
  }
  return FromListpack(pairs, reader, settings);
}

const ZsetValueType kZsetType;

}  // namespace

const ValueType& ZsetType() { return kZsetType; }

std::unique_ptr<ValueLoader> NewZsetLoader(RdbType form, const TypeSettings& settings) {
  return std::make_unique<ScoresLoader>(form, settings);
}

absl::StatusOr<Object*> LoadZset(RdbType form, RdbReader& reader, const TypeSettings& settings) {
  std::unique_ptr<Zset> zset;
  if (form == RdbType::kZset || form == RdbType::kZset2) {
    ScoresLoader loader(form, settings);
    return LoadWhole(loader, reader);
  }
  if (form == RdbType::kZsetListpack) {
    zset = ReadListpack(reader, settings);
  } else if (form == RdbType::kZsetZiplist) {
    zset = ReadPackedZiplist(reader, settings);
  } else {
    return absl::UnimplementedError("a form of sorted sets that is not known");
  }
  if (zset == nullptr) return reader.status();
  return zset.release();
}

}  // namespace slotmesh::node
