#include "node/search/parser/request_parser.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "node/search/parser/aggregate_steps.h"
#include "node/search/parser/expression_parser.h"
#include "node/search/parser/hybrid_words.h"
#include "node/search/parser/limits.h"
#include "node/search/parser/query_parser.h"
#include "node/search/parser/schema.h"
#include "node/search/parser/step_builder.h"
#include "node/search/parser/word_reader.h"
#include "slots/base/status_macros.h"

namespace slotmesh::node::search {
namespace {

size_t FieldsReadBy(const Clause& clause) {
  size_t count = clause.fields.empty() ? 0 : std::ranges::max(clause.fields) + 1;
  for (const Clause& child : clause.children) count = std::max(count, FieldsReadBy(child));
  return count;
}

size_t FieldsReadBy(const Query& query) {
  size_t count = FieldsReadBy(query.filter);
  for (const VectorQuery& vector : query.vectors) count = std::max<size_t>(count, vector.field + 1);
  return count;
}

size_t FieldsReadBy(const Request& request) {
  if (request.kind == RequestKind::kInfo) return request.definition->fields.size();
  if (request.kind == RequestKind::kTagValues) return request.tag_field + 1;
  size_t count = FieldsReadBy(request.query);
  if (request.vector_query) count = std::max(count, FieldsReadBy(*request.vector_query));
  for (const Column& column : request.columns) {
    if (column.source == Column::Source::kSortText ||
        column.source == Column::Source::kIndexedNumber) {
      count = std::max(count, column.index + 1);
    }
  }
  return count;
}

class RequestParser {
 public:
  RequestParser(Args words, FunctionFinder find_function, const RequestSettings& settings,
                Request& request, FirstError& error)
      : in_(words, error),
        find_function_(find_function),
        settings_(settings),
        request_(request),
        error_(error) {
    options_.dialect = settings.default_dialect;
  }

  void Parse() {
    in_.Word();  // The index's name, which the caller has resolved.
    switch (request_.kind) {
      case RequestKind::kSearch:
      case RequestKind::kAggregate:
        return ParseSearchOrAggregate();
      case RequestKind::kHybrid:
        return ParseHybrid();
      case RequestKind::kTagValues:
        ParseTagValues();
        break;
      case RequestKind::kInfo:
        break;
    }
    if (in_.more()) in_.FailUnknown();
  }

 private:
  void ParseSearchOrAggregate() {
    const bool is_search = request_.kind == RequestKind::kSearch;
    const std::string_view text = in_.Word();
    while (in_.more()) {
      const bool is_read = is_search ? ReadSearchOption() : ReadAggregateOption();
      if (!is_read && !ReadCoordinatorOption()) ReadCommonOption();
    }
    // The query comes first, but its dialect and parameters are known only after the options.
    if (error_.ok()) ParseQuery(text, *request_.definition, options_, &request_.query, error_);
    if (!error_.ok()) return;
    StepBuilder builder(request_, error_);
    if (is_search) {
      BuildSearch(builder);
    } else {
      request_.reply_rows_max = settings_.aggregate_results_max;
      if (with_scores_) builder.Show("__score", builder.AddColumn({Column::Source::kScore}));
      BuildSteps(steps_, options_.parameters, find_function_, builder, error_);
    }
    builder.Finish();
    if (after_ && std::holds_alternative<SortStep>(request_.steps[request_.merge_step]))
      ReplaceOffset(request_, *after_);
  }

  void ParseHybrid() {
    const HybridWords words = ReadHybridWords(in_);
    while (in_.more()) {
      // NOSORT only allows any order.
      if (!in_.Take("NOSORT") && !ReadStep()) ReadCommonOption();
    }
    if (!error_.ok()) return;
    options_.dialect = 2;  // FT.HYBRID has no other.
    const auto has = [&](StepWords::Type type) {
      return std::ranges::contains(steps_, type, &StepWords::type);
    };
    const bool has_load = has(StepWords::Type::kLoad) || has(StepWords::Type::kLoadAll);
    StepBuilder builder(request_, error_);
    BuildHybrid(words, options_, has_load, request_, builder, error_);
    BuildSteps(steps_, options_.parameters, find_function_, builder, error_);
    if (!has(StepWords::Type::kLimit)) builder.Limit(0, kDefaultRows);
    builder.Finish();
  }

  // FT.TAGVALS becomes a grouping of rows that have one tag each.
  void ParseTagValues() {
    const std::optional<FieldId> field = FindField(*request_.definition, in_.Word());
    if (!field) return error_.Fail("No such field");
    if (request_.definition->fields[*field].type != FieldType::kTag)
      return error_.Fail("Not a tag field");
    request_.tag_field = *field;
    StepBuilder builder(request_, error_);
    const ColumnId tag = builder.AddColumn();
    const ColumnId distinct = builder.AddColumn();
    builder.Group({.inputs = {tag}, .outputs = {distinct}});
    builder.Show("tag", distinct);
    builder.Finish();
  }

  // The next four return false if the next word is none of their options.
  bool ReadSearchOption() {
    if (in_.Take("LIMIT")) {
      offset_ = in_.Integer();
      count_ = in_.Integer();
      CheckResults(offset_ + count_, settings_.search_results_max);
    } else if (in_.Take("SORTBY")) {
      if (sort_name_) error_.Fail("Multiple SORTBY steps are not allowed");
      sort_name_ = in_.Word();
      descending_ = !in_.Take("ASC") && in_.Take("DESC");
    } else if (in_.Take("RETURN")) {
      returned_ = in_.List();
      if (returned_.empty()) request_.no_content = true;
    } else if (in_.Take("NOCONTENT")) {
      request_.no_content = true;
    } else if (in_.Take("WITHSCORES")) {
      with_scores_ = true;
    } else if (in_.Take("WITHSORTKEYS")) {
      with_sort_keys_ = true;
    } else if (in_.Take("HIGHLIGHT")) {
      ReadHighlight(request_.highlight.emplace());
    } else if (in_.Take("SUMMARIZE")) {
      ReadSummary(request_.summary.emplace());
    } else if (in_.Take("FILTER")) {
      options_.number_filters.push_back(in_.Words(3));
    } else if (in_.Take("GEOFILTER")) {
      options_.circle_filters.push_back(in_.Words(5));
    } else {
      return false;
    }
    return true;
  }

  bool ReadAggregateOption() {
    if (in_.Take("ADDSCORES")) {
      with_scores_ = true;
    } else if (in_.Take("WITHCURSOR")) {
      ReadCursor(request_.cursor.emplace());
    } else {
      return ReadStep();
    }
    return true;
  }

  bool ReadStep() {
    std::optional<StepWords> step = ReadStepWords(in_);
    if (!step) return false;
    CheckResults(step->offset + step->count, settings_.aggregate_results_max);
    steps_.push_back(*std::move(step));
    return true;
  }

  bool ReadCoordinatorOption() {
    if (!settings_.is_from_coordinator) return false;
    if (in_.Take(kFindOffsetOption)) {
      request_.finds_offset = true;
    } else if (in_.Take(kAfterOption)) {
      after_ = in_.Word();
    } else {
      return false;
    }
    return true;
  }

  // As in RediSearch, 0 asks for the default, and a longer idle time is shortened.
  void ReadCursor(CursorOptions& cursor) {
    while (in_.more()) {
      if (in_.Take("COUNT")) {
        if (const uint64_t count = in_.Integer()) cursor.count = count;
      } else if (in_.Take("MAXIDLE")) {
        if (const uint64_t idle_ms = in_.Integer())
          cursor.idle_ms = std::min(static_cast<int64_t>(idle_ms), CursorOptions::kIdleMillisMax);
      } else {
        return;
      }
    }
  }

  std::vector<FieldId> ReadMarkedFields() {
    const Definition& definition = *request_.definition;
    if (definition.no_offsets || definition.no_highlights)
      error_.Fail("Cannot use highlight/summarize because NOOFFSETS or NOHL was specified");
    std::vector<FieldId> fields;
    const Args names = in_.Take("FIELDS") ? in_.List() : Args();
    if (!error_.CheckLimit(names.size(), kFieldsMax, "fields")) return fields;
    for (const std::string_view name : names) {
      const std::optional<FieldId> field = FindField(definition, name);
      if (!field) error_.Fail("Property `", name, "` is not in schema");
      fields.push_back(field.value_or(0));
    }
    return fields;
  }

  // The reply may repeat it for every word.
  std::string_view ReadMarkup() {
    const std::string_view text = in_.Word();
    return error_.CheckLimit(text.size(), kNameBytesMax, "bytes in a tag or separator") ? text : "";
  }

  void ReadHighlight(HighlightOptions& highlight) {
    highlight.fields = ReadMarkedFields();
    if (!in_.Take("TAGS")) return;
    highlight.open_tag = ReadMarkup();
    highlight.close_tag = ReadMarkup();
  }

  void ReadSummary(SummaryOptions& summary) {
    summary.fields = ReadMarkedFields();
    while (in_.more()) {
      if (in_.Take("FRAGS")) {
        summary.fragments = in_.Integer(1, INT32_MAX);
      } else if (in_.Take("LEN")) {
        summary.fragment_words = in_.Integer(1, INT32_MAX);
      } else if (in_.Take("SEPARATOR")) {
        summary.separator = ReadMarkup();
      } else {
        return;
      }
    }
  }

  void ReadCommonOption() {
    Query& query = request_.query;
    if (in_.Take("DIALECT")) {
      options_.dialect = in_.Choice({"1", "2"}) == 0 ? 1 : 2;
    } else if (in_.Take("PARAMS")) {
      ReadParameters();
    } else if (in_.Take("TIMEOUT")) {
      request_.timeout_ms = in_.Integer(0, INT32_MAX);
    } else if (in_.Take("SCORER")) {
      query.scorer = static_cast<Scorer>(in_.Choice(kScorerNames));
    } else if (in_.Take("VERBATIM")) {
      options_.verbatim = true;
    } else if (in_.Take("NOSTOPWORDS")) {
      query.keeps_stop_words = true;
    } else if (in_.Take("LANGUAGE")) {
      query.language = in_.Language();
    } else if (in_.Take("SLOP")) {
      if (!in_.Take("-1")) options_.slop = in_.Integer(0, INT32_MAX);
    } else if (in_.Take("INORDER")) {
      options_.in_order = true;
    } else if (in_.Take("INFIELDS")) {
      options_.text_fields = in_.List();
      error_.CheckLimit(options_.text_fields.size(), kFieldsMax, "fields");
    } else if (in_.Take("INKEYS")) {
      const Args keys = in_.List();
      query.only_keys.emplace(keys.begin(), keys.end());
    } else if (in_.Take("FORMAT")) {
      in_.Choice({"STRING"});
    } else if (!in_.Take("WITHCOUNT") && !in_.Take("WITHOUTCOUNT")) {  // Counts are always exact.
      if (in_.more() && FindKeyword(in_.rest()[0], {"HIGHLIGHT", "SUMMARIZE", "WITHSORTKEYS"}))
        error_.Fail(in_.Word(), " works only in FT.SEARCH");
      if (in_.Take("WITHCURSOR")) error_.Fail("WITHCURSOR works only in FT.AGGREGATE");
      in_.RefuseAny({"WITHPAYLOADS", "WITHSCHEMA", "EXPLAINSCORE", "EXPANDER", "PAYLOAD"});
      in_.FailUnknown();
    }
  }

  void ReadParameters() {
    const Args list = in_.List();
    if (list.size() % 2 != 0)
      return error_.Fail("Parameters must be specified in PARAM VALUE pairs");
    for (size_t i = 0; i < list.size(); i += 2) {
      if (!options_.parameters.emplace(list[i], list[i + 1]).second)
        error_.Fail("Duplicate parameter `", list[i], "`");
    }
  }

  void CheckResults(uint64_t rows, uint64_t max) {
    if (rows > max) error_.Fail("LIMIT exceeds maximum of ", max);
  }

  // FT.SEARCH becomes the steps of an aggregation: one sort with a limit.
  void BuildSearch(StepBuilder& builder) {
    if (with_scores_) request_.shown_score = builder.AddColumn({Column::Source::kScore});
    if (sort_name_) {
      if (sort_name_->starts_with('@')) sort_name_->remove_prefix(1);
      const std::optional<ColumnId> distance = builder.FindShown(*sort_name_);
      builder.Sort({{distance ? *distance : builder.AddSortable(*sort_name_), descending_}});
    } else if (!request_.query.has_knn()) {
      // The default order is by score. For KNN, the builder has already sorted by distance.
      builder.Sort({{builder.AddColumn({Column::Source::kScore}), /*descending=*/true}});
    }
    // Without SORTBY, the sort key is a column that stays null.
    if (with_sort_keys_)
      request_.shown_sort_key = sort_name_ ? builder.order()[0].column : builder.AddColumn();
    builder.Limit(offset_, count_);
    if (request_.no_content) return;
    if (!returned_.empty()) return ShowReturned(builder);
    if (sort_name_ && !builder.FindShown(*sort_name_))
      builder.Show(*sort_name_, builder.AddText(*sort_name_));
    builder.ShowDocument();
  }

  // As in RediSearch, the distances come first, then the field of SORTBY, and then the others.
  void ShowReturned(StepBuilder& builder) {
    enum Place : uint8_t { kDistance, kSortField, kOther };
    std::vector<std::tuple<Place, std::string_view, ColumnId>> placed;
    for (WordReader in(returned_, error_); in.more();) {
      const std::string_view source = in.Word();
      const std::string_view name = in.Take("AS") ? in.Word() : source;
      if (const std::optional<ColumnId> distance = builder.FindShown(source)) {
        placed.emplace_back(kDistance, name, *distance);
      } else {
        placed.emplace_back(name == sort_name_ ? kSortField : kOther, name,
                            builder.AddText(source));
      }
    }
    request_.shown.clear();
    for (const Place wanted : {kDistance, kSortField, kOther}) {
      for (const auto& [place, name, column] : placed) {
        if (place == wanted && error_.ok()) builder.Show(name, column);
      }
    }
  }

  WordReader in_;
  const FunctionFinder find_function_;
  const RequestSettings& settings_;
  Request& request_;
  FirstError& error_;
  QueryOptions options_;
  bool with_scores_ = false;
  std::vector<StepWords> steps_;  // Of FT.AGGREGATE or FT.HYBRID.
  std::optional<std::string_view> after_;

  // Only FT.SEARCH has these.
  uint64_t offset_ = 0;
  uint64_t count_ = kDefaultRows;
  std::optional<std::string_view> sort_name_;
  bool descending_ = false;
  bool with_sort_keys_ = false;
  Args returned_;
};

}  // namespace

absl::StatusOr<Request> ParseRequest(RequestKind kind, Args words,
                                     std::shared_ptr<const Definition> definition,
                                     FunctionFinder find_function,
                                     const RequestSettings& settings) {
  Request request = {.kind = kind, .definition = std::move(definition)};
  FirstError error;
  error.CheckLimit(words.size(), kRequestWordsMax, "arguments");
  RequestParser(words, find_function, settings, request, error).Parse();
  RETURN_IF_ERROR(error.status());
  request.fields_read = FieldsReadBy(request);
  return request;
}

void ReplaceOffset(Request& request, std::string_view rank) {
  SortStep& sort = std::get<SortStep>(request.steps[request.merge_step]);
  sort.after = rank;
  sort.end -= std::min(sort.end, sort.begin);
  sort.begin = 0;
}

absl::StatusOr<Request> ParseIndexFilter(std::shared_ptr<const Definition> definition,
                                         FunctionFinder find_function) {
  Request request = {.kind = RequestKind::kAggregate, .definition = std::move(definition)};
  FirstError error;
  StepBuilder builder(request, error);
  const Parameters none;
  Scanner in(request.definition->filter, none, error);
  builder.Filter(ParseExpression(
      in, find_function, [&](std::string_view name) { return builder.AddStoredValue(name); }));
  RETURN_IF_ERROR(error.status());
  return request;
}

}  // namespace slotmesh::node::search
