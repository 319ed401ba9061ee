#include "node/types/array_search.h"

#include <cstring>
#include <utility>

#include "absl/strings/ascii.h"
#include "node/resp/glob.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// As std::string_view::find, but linear whatever the texts are.
bool HasPart(std::string_view text, std::string_view part) {
  constexpr size_t kShortMax = 64;  // For these, memmem takes longer to prepare than to search.
  if (text.size() <= kShortMax) return text.find(part) != std::string_view::npos;
  return part.empty() || memmem(text.data(), text.size(), part.data(), part.size()) != nullptr;
}

}  // namespace

absl::StatusOr<ArraySearch> ArraySearch::New(std::vector<TextPredicate> predicates,
                                             const Options& options) {
  ArraySearch search(std::move(predicates), options);
  for (const TextPredicate& predicate : search.predicates_) {
    std::optional<RegularExpression>& expression = search.expressions_.emplace_back();
    if (options.ignore_case) {
      search.lowered_.push_back(absl::AsciiStrToLower(ToAbsl(predicate.text)));
    }
    if (predicate.kind != TextPredicate::Kind::kExpression) continue;
    auto compiled = RegularExpression::Compile(predicate.text, options.ignore_case);
    if (!compiled.ok()) return compiled.status();
    expression.emplace(*std::move(compiled));
  }
  return search;
}

std::optional<bool> ArraySearch::IsTrue(size_t predicate, std::string_view text) {
  const bool ignore_case = options_.ignore_case;
  const std::string_view wanted = predicates_[predicate].text;
  switch (predicates_[predicate].kind) {
    case TextPredicate::Kind::kEqual:
      return ignore_case ? lowered_text_ == lowered_[predicate] : text == wanted;
    case TextPredicate::Kind::kHas:
      return ignore_case ? HasPart(lowered_text_, lowered_[predicate]) : HasPart(text, wanted);
    case TextPredicate::Kind::kGlob:
      return ignore_case ? GlobMatchesIgnoreCase(wanted, text) : GlobMatches(wanted, text);
    case TextPredicate::Kind::kExpression:
      break;
  }
  return expressions_[predicate]->MatchesIn(text);
}

std::optional<bool> ArraySearch::Matches(std::string_view text) {
  if (options_.ignore_case) lowered_text_ = absl::AsciiStrToLower(ToAbsl(text));
  for (size_t i = 0; i < predicates_.size(); ++i) {
    const std::optional<bool> is_true = IsTrue(i, text);
    if (!is_true) return std::nullopt;
    if (*is_true != options_.all) return *is_true;
  }
  return options_.all;
}

std::optional<std::vector<uint64_t>> ArraySearch::Run(const Array& array, uint64_t first,
                                                      uint64_t last) {
  std::vector<uint64_t> found;
  bool gave_up = false;
  array.Walk(first, last, [&](uint64_t index, std::string_view text) {
    const std::optional<bool> matches = Matches(text);
    gave_up = !matches;
    if (matches == true) found.push_back(index);
    return !gave_up && found.size() < options_.limit;
  });
  if (gave_up) return std::nullopt;
  return found;
}

}  // namespace slotmesh::node
