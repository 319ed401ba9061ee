#include "node/search/indexes/segment.h"

#include <algorithm>
#include <cmath>

#include "absl/strings/ascii.h"
#include "node/search/text/words.h"

namespace slotmesh::node::search {
namespace {

// A segment closes when one of its containers reaches its limit. At these sizes, growing or freeing
// one container takes about a millisecond.
constexpr size_t kNameListBytesMax = 4 << 20;
constexpr size_t kTermsMax = 200'000;
constexpr size_t kOccurrencesMax = 4 << 20;
constexpr size_t kNumbersMax = 256 << 10;
// A smaller segment stays open however sparse it is, so a hot key does not churn segments.
constexpr size_t kSparseBytesMin = 64 << 10;

bool IsFull(const FieldIndex& field) {
  if (field.terms == nullptr) return field.numbers.ascending().size() >= kNumbersMax;
  const NameList& terms = field.terms->terms().names();
  return terms.size() >= kTermsMax || terms.text_bytes() >= kNameListBytesMax ||
         field.terms->occurrences() >= kOccurrencesMax ||
         field.sort_texts.text_bytes() >= kNameListBytesMax;
}

void AddTags(const Field& field, std::string_view text, LocalId doc, TermIndex& index) {
  for (size_t begin = 0, end = 0; begin <= text.size(); begin = end + 1) {
    end = field.separator == '\0' ? text.size()
                                  : std::min(text.find(field.separator, begin), text.size());
    std::string_view tag = text.substr(begin, end - begin);
    if (field.separator != '\0') tag = ToStd(absl::StripAsciiWhitespace(ToAbsl(tag)));
    if (tag.empty() && !field.index_empty) continue;
    const std::string term = field.case_sensitive ? std::string(tag) : ToLowerCase(tag);
    index.AddOccurrence(index.FindOrAdd(HashedName(term), /*stemmer=*/nullptr), doc);
  }
}

void AddSortText(const Field& field, const FieldContent& values, LocalId doc, FieldIndex& index) {
  const std::string_view text = values.texts.empty() ? "" : values.texts[0];
  while (index.sort_texts.size() < doc) index.sort_texts.Add("");  // They precede the field.
  index.sort_texts.Add(field.unnormalized ? text : ToLowerCase(text));
  if (!values.texts.empty()) index.has_sort_text.Add(doc);
}

// Returns the number of words.
size_t AddWords(const Field& field, std::string_view text, LocalId doc, Analyzer& analyzer,
                TermIndex& index) {
  const size_t before = index.occurrences();
  const auto add = [&](std::string_view word, std::string_view /*unfolded*/) {
    const HashedName name(word);
    std::optional<TermId> term = index.terms().Find(name);
    if (!term.has_value()) {
      // A known term is no stop word, so only new words need this test.
      if (analyzer.stop_words.Contains(word)) return;
      term = index.FindOrAdd(name, field.no_stem ? nullptr : &analyzer.stemmer);
    }
    index.AddOccurrence(*term, doc);
    index.AppendToText(*term);
  };
  if (text.empty() && field.index_empty) add(text, text);
  ForEachWord(text, analyzer.casing, add);
  return index.occurrences() - before;
}

}  // namespace

void Segment::AddFields(const Definition& definition) {
  for (const Field& field : absl::MakeSpan(definition.fields).subspan(fields_.size())) {
    const bool has_terms = field.type == FieldType::kText || field.type == FieldType::kTag;
    fields_.push_back({has_terms ? std::make_unique<TermIndex>() : nullptr});
  }
}

size_t Segment::MemoryUsage() const {
  size_t bytes = sizeof(*this) + keys_.MemoryUsage() +
                 docs_.capacity() * (sizeof(DocInfo) + sizeof(slots_[0])) + live().MemoryUsage();
  for (const FieldIndex& field : fields_) {
    bytes += sizeof(field) + field.numbers.MemoryUsage() + field.missing.MemoryUsage() +
             field.sort_texts.MemoryUsage() + field.has_sort_text.MemoryUsage() +
             (field.terms == nullptr ? 0 : field.terms->MemoryUsage());
  }
  return bytes;
}

LiveDocs& Segment::MutableLiveDocs() {
  if (live_.use_count() > 1) live_ = std::make_shared<LiveDocs>(*live_);
  return *live_;
}

LocalId Segment::Add(std::string_view key, int slot, const Definition& definition,
                     const Content& content, Analyzer& analyzer) {
  const LocalId doc = keys_.Add(key);
  double length = 0;
  for (size_t i = 0; i < fields_.size(); ++i) {
    const Field& field = definition.fields[i];
    const FieldContent& values = content.fields[i];
    FieldIndex& index = fields_[i];
    if (!values.is_present && field.index_missing) index.missing.Add(doc);
    index.numbers.Add(doc, values.numbers);
    if (field.sortable && index.terms != nullptr) AddSortText(field, values, doc, index);
    for (size_t value = 0; value < values.texts.size() && !field.no_index; ++value) {
      if (field.type == FieldType::kTag) {
        AddTags(field, values.texts[value], doc, *index.terms);
        continue;
      }
      // The separator keeps a phrase from spanning two values of a JSON array.
      if (value > 0) index.terms->AppendToText(kNoTerm);
      length += field.weight * AddWords(field, values.texts[value], doc, analyzer, *index.terms);
    }
    if (field.type == FieldType::kText) index.terms->EndText(doc);
    if (IsFull(index)) is_open_ = false;
  }
  docs_.push_back({.fingerprint = content.fingerprint,
                   .score = content.score,
                   .length = static_cast<uint32_t>(std::fmin(std::ceil(length), UINT32_MAX))});
  slots_.push_back(slot);
  LiveDocs& live = MutableLiveDocs();
  live.docs.Add(doc);
  ++live.count;
  live.length += docs_.back().length;
  added_bytes_ += sizeof(DocInfo) + key.size() + content.bytes;
  if (size() == kSegmentDocsMax || keys_.text_bytes() >= kNameListBytesMax) is_open_ = false;
  return doc;
}

void Segment::Remove(LocalId doc) {
  LiveDocs& live = MutableLiveDocs();
  live.docs.Remove(doc);
  --live.count;
  live.length -= docs_[doc].length;
  // Compaction needs a closed segment, or it would append to the one that it empties.
  if (2 * live.count < size() && added_bytes_ >= kSparseBytesMin) is_open_ = false;
}

bool Segment::FreeInSlices(Budget& budget) {
  while (!fields_.empty()) {
    if (fields_.back().terms != nullptr && !fields_.back().terms->FreeInSlices(budget))
      return false;
    fields_.pop_back();
    if (!budget.Spend(size())) return false;
  }
  return true;
}

}  // namespace slotmesh::node::search
