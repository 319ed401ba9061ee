#include "node/search/indexes/content_reader.h"

#include <cfloat>
#include <cmath>
#include <optional>

#include "absl/strings/ascii.h"
#include "node/data/geohash.h"
#include "node/data/hash.h"
#include "node/json/document.h"
#include "node/json/limits.h"
#include "node/json/select.h"
#include "node/resp/numbers.h"
#include "node/search/parser/limits.h"
#include "node/search/parser/vector_blob.h"
#include "slots/base/check.h"
#include "slots/base/strings.h"

namespace slotmesh::node::search {
namespace {

std::optional<double> ParseTrimmed(std::string_view text) {
  return ParseDouble(ToStd(absl::StripAsciiWhitespace(ToAbsl(text))));
}

// "longitude,latitude", or the same with a blank.
std::optional<double> ParsePlace(std::string_view text) {
  size_t cut = text.find(',');
  if (cut == std::string_view::npos) cut = text.find(' ');
  if (cut == std::string_view::npos) return std::nullopt;
  // A half that is no number becomes infinite, which is no valid place.
  const GeoPoint place = {ParseTrimmed(text.substr(0, cut)).value_or(INFINITY),
                          ParseTrimmed(text.substr(cut + 1)).value_or(INFINITY)};
  return IsValidPlace(place) ? std::optional<double>(GeoNumber(place)) : std::nullopt;
}

bool AddString(const Field& field, std::string_view text, FieldContent* out) {
  if (field.type == FieldType::kVector) return DecodeVector(text, field.vector, &out->vectors);
  if (field.type == FieldType::kText || field.type == FieldType::kTag) {
    out->texts.push_back(text);
    return true;
  }
  const auto number = field.type == FieldType::kGeo ? ParsePlace(text) : ParseTrimmed(text);
  if (number.has_value()) out->numbers.push_back(*number);
  return number.has_value();
}

bool AddJsonVector(const Field& field, json::View array, FieldContent* out) {
  if (!array.is_array() || array.size() != field.vector.dimensions) return false;
  for (const json::Child element : array) {
    const double number = element.value.is_number() ? element.value.number() : INFINITY;
    if (std::abs(number) > FLT_MAX) return false;
    out->vectors.push_back(number);
  }
  return true;
}

bool AddJsonScalar(const Field& field, json::View value, FieldContent* out) {
  if (value.kind() == json::Kind::kNull) return true;
  if (field.type == FieldType::kNumeric) {
    if (value.is_number()) out->numbers.push_back(value.number());
    return value.is_number();
  }
  if (field.type == FieldType::kTag && value.is_boolean())
    return AddString(field, value.boolean() ? "true" : "false", out);
  return value.is_string() && AddString(field, value.string(), out);
}

bool AddJson(const Field& field, json::View value, FieldContent* out) {
  if (field.type == FieldType::kVector)
    return value.kind() == json::Kind::kNull || AddJsonVector(field, value, out);
  if (!value.is_array()) return AddJsonScalar(field, value, out);
  for (const json::Child element : value) {
    if (!AddJsonScalar(field, element.value, out)) return false;
  }
  return true;
}

std::string ExpectedIn(const Field& field) {
  if (field.type == FieldType::kNumeric) return "a number";
  if (field.type == FieldType::kGeo) return "a place as \"longitude,latitude\"";
  if (field.type != FieldType::kVector) return "a string";
  return StrCat("a vector of ", field.vector.dimensions, " finite numbers");
}

template <typename T>
std::string_view BytesOf(const std::vector<T>& items) {
  return {reinterpret_cast<const char*>(items.data()), items.size() * sizeof(T)};
}

}  // namespace

ContentReader::ContentReader(const Definition& definition)
    : definition_(definition),
      score_field_{.identifier = definition.score_field, .type = FieldType::kNumeric} {
  content_.fields.resize(definition.fields.size());
  for (const Field& field : definition.fields) sources_.push_back({field});
  if (!definition.score_field.empty()) sources_.push_back({score_field_});
  for (Source& source : sources_) {
    // The parser of definitions has checked the paths.
    if (definition.on_json) CHECK(source.path.Parse(source.path_text).ok());
  }
}

bool ContentReader::HasRightType(const Entry& entry) const {
  if (!definition_.on_json) return entry.kind() == Hash::kKind;
  return entry.kind() == json::Document::kKind && json::Document::IsOf(*entry.object()->type());
}

bool ContentReader::ReadField(const Entry& entry, UnixMillis now, Source& source,
                              FieldContent* out) {
  out->is_present = false;
  out->texts.clear();
  out->numbers.clear();
  out->vectors.clear();
  if (definition_.on_json) {
    const json::Value& root = static_cast<const json::Document*>(entry.object())->root;
    int64_t steps = json::PathStepsMax(root.bytes());
    bool fits = true;
    const auto add = [&](json::View value, json::Location) {
      out->is_present = true;
      content_.bytes += value.bytes();
      fits = content_.bytes <= kContentBytesMax && AddJson(source.field, value, out);
      return fits;
    };
    return json::Select(root.view(), source.path.query(), &steps, add).ok() && fits;
  }
  const auto& hash = static_cast<const Hash&>(*entry.object());
  Hash::Pair pair;
  out->is_present = hash.Find(source.field.identifier, {now}, source.scratch, &pair);
  if (!out->is_present) return true;
  if (pair.expiry != kNoExpiry && (content_.expiry == kNoExpiry || pair.expiry < content_.expiry))
    content_.expiry = pair.expiry;
  content_.bytes += pair.value.size();
  return content_.bytes <= kContentBytesMax && AddString(source.field, pair.value, out);
}

void ContentReader::AddToFingerprint(const FieldContent& field, FieldId id) {
  uint64_t& hash = content_.fingerprint;
  for (const std::string_view text : field.texts) hash = HashBytes(text, hash);
  // The seed tells the fields apart, and a missing one from an empty one.
  hash = HashBytes(field.vectors.empty() ? BytesOf(field.numbers) : BytesOf(field.vectors),
                   hash + 1 + uint64_t{2} * id + field.is_present);
}

absl::Status ContentReader::Read(const Entry& entry, UnixMillis now) {
  content_.bytes = 0;
  content_.fingerprint = 0;
  content_.expiry = entry.expiry();
  for (size_t i = 0; i < content_.fields.size(); ++i) {
    const Field& field = definition_.fields[i];
    // A bad value keeps the whole document out of the index, unless its field is NOINDEX.
    if (!ReadField(entry, now, sources_[i], &content_.fields[i]) && !field.no_index) {
      return absl::InvalidArgumentError(
          content_.bytes > kContentBytesMax
              ? "the indexed fields are larger than 64 MiB"
              : StrCat("the field ", field.name, " is not ", ExpectedIn(field)));
    }
    // Skipping an absent field keeps the fingerprint when FT.ALTER adds one, so that only the
    // documents with that field are indexed again.
    if (content_.fields[i].is_present || field.index_missing)
      AddToFingerprint(content_.fields[i], i);
  }
  content_.score = definition_.default_score;
  if (definition_.score_field.empty()) return absl::OkStatus();
  // A missing or bad score is no error, and leaves the default.
  FieldContent score;
  ReadField(entry, now, sources_.back(), &score);
  if (!score.numbers.empty() && std::abs(score.numbers[0]) <= FLT_MAX)
    content_.score = score.numbers[0];
  AddToFingerprint(score, /*id=*/kFieldsMax);
  return absl::OkStatus();
}

}  // namespace slotmesh::node::search
