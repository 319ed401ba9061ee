// Parses the clauses SEARCH, VSIM and COMBINE of FT.HYBRID. As with the steps that follow them
// (aggregate_steps.h), a first pass only collects their words, because PARAMS comes last. Pure.
#ifndef SLOTMESH_NODE_SEARCH_PARSER_HYBRID_WORDS_H_
#define SLOTMESH_NODE_SEARCH_PARSER_HYBRID_WORDS_H_

#include <string_view>

#include "node/search/parser/query_parser.h"
#include "node/search/parser/request.h"
#include "node/search/parser/step_builder.h"
#include "node/search/parser/word_reader.h"

namespace slotmesh::node::search {

// Borrows the request's words. An empty name leaves its score out of the reply.
struct HybridWords {
  std::string_view text;
  Scorer scorer = Scorer::kBm25Std;
  std::string_view text_score_name;

  std::string_view vector_field;
  std::string_view vector;  // A parameter's name behind a dollar sign, or else the bytes.
  bool is_range = false;
  Args vector_options;  // Pairs of names and values, as is `fusion_options`.
  std::string_view vector_filter = "*";
  bool is_exact = false;
  std::string_view vector_score_name;

  FuseStep::Method method = FuseStep::Method::kReciprocalRank;
  Args fusion_options;
  std::string_view score_name;
};

// The first pass, from the word behind the index's name.
HybridWords ReadHybridWords(WordReader& in);

// The second pass. Sets the request's two queries, and adds its FuseStep. Without LOAD, the reply
// shows each row's key and score.
void BuildHybrid(HybridWords words, const QueryOptions& options, bool has_load, Request& request,
                 StepBuilder& builder, FirstError& error);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_PARSER_HYBRID_WORDS_H_
