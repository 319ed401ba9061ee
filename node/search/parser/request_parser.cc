#include "node/search/parser/request_parser.h"

#include <tuple>
#include <utility>

#include "node/search/parser/aggregate_steps.h"
#include "node/search/parser/limits.h"
#include "node/search/parser/query_parser.h"
#include "node/search/parser/step_builder.h"
#include "node/search/parser/word_reader.h"
#include "slots/base/status_macros.h"

namespace slotmesh::node::search {
namespace {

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
    if (request_.kind == RequestKind::kInfo) {
      if (in_.more()) in_.FailUnknown();
      return;
    }
    const bool is_search = request_.kind == RequestKind::kSearch;
    const std::string_view text = in_.Word();
    while (in_.more()) {
      const bool is_read = is_search ? ReadSearchOption() : ReadAggregateOption();
      if (!is_read) ReadCommonOption();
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
  }

 private:
  // This and the next return false if the next word is not an option of their command.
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
    } else if (std::optional<StepWords> step = ReadStepWords(in_)) {
      CheckResults(step->offset + step->count, settings_.aggregate_results_max);
      steps_.push_back(*std::move(step));
    } else {
      return false;
    }
    return true;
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
      query.scorer = static_cast<Scorer>(in_.Choice({"BM25STD", "TFIDF", "DOCSCORE"}));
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
      in_.RefuseAny({"HIGHLIGHT", "SUMMARIZE", "WITHCURSOR", "WITHPAYLOADS", "WITHSORTKEYS",
                     "WITHSCHEMA", "EXPLAINSCORE", "EXPANDER", "PAYLOAD"});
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
  std::vector<StepWords> steps_;  // Only FT.AGGREGATE has them.

  // Only FT.SEARCH has these.
  uint64_t offset_ = 0;
  uint64_t count_ = kDefaultRows;
  std::optional<std::string_view> sort_name_;
  bool descending_ = false;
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
  return request;
}

}  // namespace slotmesh::node::search
