// Parses the values and the options of the commands that create, alter and write a series.
//
// As in Redis, options may stand in any order, unknown words are ignored, and of a repeated option
// the first counts. LABELS takes all further words, and options among them apply too. Pure.
#ifndef SLOTMESH_NODE_COMMANDS_TIMESERIES_OPTION_WORDS_H_
#define SLOTMESH_NODE_COMMANDS_TIMESERIES_OPTION_WORDS_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "node/config/config.h"
#include "node/resp/args.h"
#include "node/timeseries/series.h"

namespace slotmesh::node::timeseries {

// Accepts what JSON calls a number, and NaN.
std::optional<double> ParseSampleValue(std::string_view word);
// The words after the first one that is the keyword.
std::optional<Args> WordsAfter(Args words, std::string_view keyword);
// Parses the first of the words.
absl::StatusOr<DuplicatePolicy> ParseDuplicatePolicy(Args words);

SeriesOptions DefaultOptions(const Config& config);

struct SeriesSettings {
  SeriesOptions options;
  std::optional<Labels> labels = {};
};
// Changes the options that the words name. `command` is the row's name.
absl::StatusOr<SeriesSettings> ParseSettings(std::string_view command, Args words,
                                             const SeriesOptions& defaults);
absl::Status TooManyLabels();

// The TS.CREATE that makes an equal empty series, whatever the directives say.
std::vector<std::string> CreationWords(std::string_view key, const Series& series);

}  // namespace slotmesh::node::timeseries

#endif  // SLOTMESH_NODE_COMMANDS_TIMESERIES_OPTION_WORDS_H_
