// Each line is parsed as the words of FT.CREATE, and as those of FT.ALTER for the line before it.
// Every accepted definition reads back equal from its stored form.
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "node/search/parser/definition_words.h"
#include "slots/base/check.h"
#include "slots/base/strings.h"

namespace slotmesh::node::search {

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  absl::StatusOr<Definition> definition;
  for (const absl::string_view line :
       absl::StrSplit(absl::string_view(reinterpret_cast<const char*>(data), size), '\n')) {
    std::vector<std::string_view> words;
    for (const absl::string_view word : absl::StrSplit(line, ' ')) words.push_back(ToStd(word));
    if (definition.ok()) definition = AlterDefinition(*definition, words);
    if (!definition.ok()) definition = ParseDefinition(words);
    if (!definition.ok()) continue;
    const std::vector<std::string> stored = DefinitionWords(*definition);
    words.assign(stored.begin(), stored.end());
    CHECK(ParseDefinition(words).value() == *definition);
  }
  return 0;
}

}  // namespace slotmesh::node::search
