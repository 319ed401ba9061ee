#include "node/json/patterns.h"

#include <string>

#include "node/json/limits.h"
#include "re2/re2.h"

namespace slotmesh::node::json {
namespace {

// In RFC 9485, a dot matches neither of the two line ends.
std::string WithStrictDots(std::string_view pattern) {
  std::string result;
  bool in_class = false;
  bool is_escaped = false;
  for (const char c : pattern) {
    if (c == '.' && !is_escaped && !in_class) {
      result += "[^\\n\\r]";
      continue;
    }
    if (!is_escaped && (c == '[' || c == ']')) in_class = c == '[';
    is_escaped = !is_escaped && c == '\\';
    result += c;
  }
  return result;
}

RE2::Options BoundedOptions() {
  RE2::Options options;
  options.set_log_errors(false);
  options.set_never_capture(true);
  options.set_max_mem(kPatternMemoryMax);
  return options;
}

}  // namespace

struct Patterns::Compiled {
  Compiled(std::string_view text, Mode how)
      : pattern(text),
        mode(how),
        program(mode == Mode::kRe2Part ? pattern : WithStrictDots(pattern), BoundedOptions()) {}

  std::string pattern;
  Mode mode;
  RE2 program;
};

Patterns::Patterns() = default;
Patterns::~Patterns() = default;

const Patterns::Compiled& Patterns::Compile(std::string_view pattern, Mode mode, int64_t* steps) {
  constexpr size_t kRecentMax = 32;
  constexpr int64_t kStepsPerInstruction = 64;
  for (const auto& known : recent_) {
    if (known->mode == mode && known->pattern == pattern) return *known;
  }
  if (recent_.size() == kRecentMax) recent_.pop_back();
  const Compiled& added = *recent_.emplace_back(std::make_unique<Compiled>(pattern, mode));
  *steps -= kStepsPerInstruction * (added.program.ProgramSize() + std::ssize(pattern) + 1);
  if (added.program.error_code() == RE2::ErrorPatternTooLarge) *steps = -1;
  return added;
}

bool Patterns::Matches(std::string_view text, std::string_view pattern, Mode mode, int64_t* steps) {
  // RE2's automaton takes a step for each byte. For a large program, it may have to simulate one.
  constexpr int64_t kInstructionsPerStep = 128;
  constexpr int64_t kStepsPerCall = 16;
  if (pattern.size() > kPatternBytesMax) *steps = -1;
  if (*steps < 0) return false;
  const RE2& program = Compile(pattern, mode, steps).program;
  *steps -= kStepsPerCall + std::ssize(text) * (1 + program.ProgramSize() / kInstructionsPerStep);
  return *steps >= 0 &&
         program.Match({text.data(), text.size()}, 0, text.size(),
                       mode == Mode::kWhole ? RE2::ANCHOR_BOTH : RE2::UNANCHORED, nullptr, 0);
}

}  // namespace slotmesh::node::json
