// The regular expressions of one path's filters. RE2 matches them in linear time.
// Thread-compatible.
#ifndef SLOTMESH_NODE_JSON_PATTERNS_H_
#define SLOTMESH_NODE_JSON_PATTERNS_H_

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

namespace slotmesh::node::json {

class Patterns {
 public:
  enum class Mode : uint8_t {
    kWhole,    // match() of RFC 9535, with the syntax of RFC 9485.
    kPart,     // search(), with the same syntax.
    kRe2Part,  // The operator =~.
  };

  Patterns();
  ~Patterns();

  // An invalid pattern matches nothing. Subtracts its cost from *steps, and does not start a match
  // that would make them negative. A pattern above kPatternMemoryMax exhausts them.
  bool Matches(std::string_view text, std::string_view pattern, Mode mode, int64_t* steps);

 private:
  struct Compiled;
  const Compiled& Compile(std::string_view pattern, Mode mode, int64_t* steps);

  std::vector<std::unique_ptr<Compiled>> recent_;
};

}  // namespace slotmesh::node::json

#endif  // SLOTMESH_NODE_JSON_PATTERNS_H_
