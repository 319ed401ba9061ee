// Parses the steps of FT.AGGREGATE in two passes. The first only collects their words, because
// their meaning depends on the query, whose dialect and parameters may come last. Pure.
#ifndef SLOTMESH_NODE_SEARCH_PARSER_AGGREGATE_STEPS_H_
#define SLOTMESH_NODE_SEARCH_PARSER_AGGREGATE_STEPS_H_

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "node/search/parser/scanner.h"
#include "node/search/parser/step_builder.h"
#include "node/search/parser/word_reader.h"

namespace slotmesh::node::search {

// Borrows the request's words.
struct StepWords {
  enum class Type : uint8_t { kLoad, kLoadAll, kApply, kFilter, kGroup, kReduce, kSort, kLimit };

  Type type;
  std::string_view text = {};  // An expression, or the name of a reducer.
  Args list = {};
  std::optional<std::string_view> alias = {};
  uint64_t offset = 0;
  uint64_t count = 0;  // Also the MAX of a sort, or 0.
  std::vector<StepWords> reducers = {};
};

// The first pass. Returns nothing if the next word starts no step.
std::optional<StepWords> ReadStepWords(WordReader& in);

// The second pass.
void BuildSteps(const std::vector<StepWords>& steps, const Parameters& parameters,
                FunctionFinder find_function, StepBuilder& builder, FirstError& error);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_PARSER_AGGREGATE_STEPS_H_
