#include "node/search/execution/highlighter.h"

#include <algorithm>
#include <functional>
#include <optional>

#include "absl/strings/ascii.h"
#include "node/search/matching/terms.h"

namespace slotmesh::node::search {
namespace {

// Positions of words, from `begin` to before `end`.
struct Fragment {
  size_t begin;
  size_t end;
  size_t matches = 0;
};

template <typename Options>
bool Concerns(const std::optional<Options>& options, FieldId field) {
  return options && (options->fields.empty() || std::ranges::contains(options->fields, field));
}

// Keeps the fragments with the most matches, in the order of the text. Each then gets as many words
// before as behind it, up to its length and without overlapping a neighbour.
void ChooseFragments(const SummaryOptions& options, size_t words,
                     std::vector<Fragment>& fragments) {
  std::ranges::stable_sort(fragments, std::greater(), &Fragment::matches);
  fragments.resize(std::min(fragments.size(), options.fragments));
  std::ranges::sort(fragments, {}, &Fragment::begin);
  for (size_t i = 0; i < fragments.size(); ++i) {
    Fragment& fragment = fragments[i];
    const size_t context = (options.fragment_words - (fragment.end - fragment.begin)) / 2;
    const size_t earliest = i == 0 ? 0 : fragments[i - 1].end;
    const size_t latest = i + 1 == fragments.size() ? words : fragments[i + 1].begin;
    fragment.begin -= std::min(context, fragment.begin - earliest);
    fragment.end = std::min(fragment.end + context, latest);
  }
}

}  // namespace

Highlighter::Highlighter(const Request& request, Workspace& workspace)
    : request_(request),
      definition_(*request.definition),
      workspace_(workspace),
      stop_words_(definition_.stop_words, CasingOf(definition_.language)),
      plan_(definition_, stop_words_, request.query),
      stemmer_(definition_.language) {}

void Highlighter::Apply(Row row, Budget& budget) {
  for (const Property& property : request_.shown) {
    const Column& column = request_.columns[property.column];
    Cell& cell = row[property.column];
    if (column.is_in_document() && cell.type == Cell::Type::kText)
      cell.text = Rewrite(column.identifier, cell.text, budget);
  }
  if (!request_.all_fields) return;
  Cell& all_fields = row[*request_.all_fields];
  std::string rewritten;
  Cell name;
  Cell value;
  for (std::string_view rest = all_fields.text;
       TakeCell(&rest, &name) && TakeCell(&rest, &value);) {
    AppendCell(&rewritten, name);
    AppendCell(&rewritten, Cell::Text(Rewrite(name.text, value.text, budget)));
  }
  all_fields = Cell::List(workspace_.row_arena.Copy(rewritten));
}

std::string_view Highlighter::Rewrite(std::string_view identifier, std::string_view text,
                                      Budget& budget) {
  constexpr int64_t kWordNanos = 300;
  const auto field = std::ranges::find_if(definition_.fields, [&](const Field& one) {
    return one.type == FieldType::kText && one.identifier == identifier;
  });
  if (field == definition_.fields.end()) return text;
  const auto id = static_cast<FieldId>(field - definition_.fields.begin());
  const bool marks = Concerns(request_.highlight, id);
  const bool summarizes = Concerns(request_.summary, id);
  if (!marks && !summarizes) return text;

  const Terms& terms = TermsOf(id);
  // Each pattern reads the whole text again.
  workspace_.computed_bytes += text.size() * std::max<size_t>(1, terms.patterns.size());
  workspace_.error.CheckLimit(workspace_.computed_bytes, kComputedBytesMax,
                              "bytes to highlight in one document");
  if (!workspace_.error.ok()) return text;
  std::vector<Word> words;
  ForEachWord(text, CasingOf(definition_.language), [&](auto folded, auto word) {
    words.push_back({word, IsMatch(terms, !field->no_stem, folded)});
  });
  budget.Spend(kWordNanos * std::ssize(words));
  out_.clear();
  if (summarizes) {
    AppendSummary(text, words, marks);
  } else {
    AppendMarked(text, words, marks, /*joins_lines=*/false);
  }
  return workspace_.row_arena.Copy(out_);
}

const Highlighter::Terms& Highlighter::TermsOf(FieldId field) {
  const auto [found, is_new] = terms_.try_emplace(field);
  Terms& terms = found->second;
  if (!is_new) return terms;
  for (const TermGroup& group : plan_.groups) {
    // Tags and negated words have no weight.
    if (group.weight == 0 || !std::ranges::contains(group.fields, field)) continue;
    if (group.pattern.form != Pattern::Form::kExact) {
      terms.patterns.push_back(&group.pattern);
    } else {
      (group.means_inflections ? terms.stems : terms.words).insert(group.pattern.text);
    }
  }
  return terms;
}

bool Highlighter::IsMatch(const Terms& terms, bool has_stems, std::string_view folded) {
  const auto fits = [&](const Pattern* pattern) { return Fits(*pattern, folded); };
  const bool is_match =
      terms.words.contains(folded) || std::ranges::any_of(terms.patterns, fits) ||
      (has_stems && !terms.stems.empty() && terms.stems.contains(stemmer_.Stem(folded)));
  return is_match && !stop_words_.Contains(folded);  // The index has no stop words.
}

void Highlighter::AppendSummary(std::string_view text, absl::Span<const Word> words, bool marks) {
  const SummaryOptions& options = *request_.summary;
  std::vector<Fragment> fragments;
  for (size_t i = 0; i < words.size(); ++i) {
    if (!words[i].is_match) continue;
    if (fragments.empty() || i - fragments.back().begin >= options.fragment_words)
      fragments.push_back({i, i});
    fragments.back().end = i + 1;
    ++fragments.back().matches;
  }
  // A text without a match is shown from its beginning.
  if (fragments.empty() && words.size() <= options.fragment_words)
    return AppendMarked(text, words, marks, /*joins_lines=*/true);
  if (fragments.empty()) fragments.push_back({0, options.fragment_words});
  ChooseFragments(options, words.size(), fragments);
  for (const Fragment& fragment : fragments) {
    const absl::Span<const Word> shown =
        words.subspan(fragment.begin, fragment.end - fragment.begin);
    const std::string_view part(shown.front().text.begin(), shown.back().text.end());
    AppendMarked(part, shown, marks, /*joins_lines=*/true);
    if (workspace_.error.ok()) out_ += options.separator;
  }
}

void Highlighter::AppendMarked(std::string_view text, absl::Span<const Word> words, bool marks,
                               bool joins_lines) {
  const auto append_between_words = [&](std::string_view gap) {
    for (const char c : gap) {
      if (!joins_lines || !absl::ascii_isspace(c)) {
        out_ += c;
      } else if (!out_.ends_with(' ')) {
        out_ += ' ';
      }
    }
  };
  for (const Word& word : words) {
    if (!workspace_.error.CheckLimit(out_.size(), kResultBytesMax, "bytes in the result")) return;
    const size_t gap_size = word.text.begin() - text.begin();
    append_between_words(text.substr(0, gap_size));
    text.remove_prefix(gap_size + word.text.size());
    if (marks && word.is_match) {
      out_.append(request_.highlight->open_tag).append(word.text);
      out_.append(request_.highlight->close_tag);
    } else {
      out_ += word.text;
    }
  }
  append_between_words(text);
}

}  // namespace slotmesh::node::search
