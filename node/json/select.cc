#include "node/json/select.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/json/limits.h"
#include "re2/re2.h"
#include "slots/base/status_macros.h"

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

// The regular expressions of one path's filters. RE2 matches them in linear time.
class Patterns {
 public:
  enum class Mode : uint8_t {
    kWhole,    // match() of RFC 9535, with the syntax of RFC 9485.
    kPart,     // search(), with the same syntax.
    kRe2Part,  // The operator =~.
  };

  // An invalid pattern matches nothing. Subtracts its cost from *steps, and does not start a match
  // that would make them negative. A pattern above kPatternMemoryMax exhausts them, and so does one
  // that sets unsupported().
  bool Matches(std::string_view text, std::string_view pattern, Mode mode, int64_t* steps);
  // An error if a pattern may be valid, but RE2 cannot compile it.
  const absl::Status& unsupported() const { return unsupported_; }

 private:
  struct Compiled {
    Compiled(std::string_view text, Mode how)
        : pattern(text),
          mode(how),
          program(mode == Mode::kRe2Part ? pattern : WithStrictDots(pattern), BoundedOptions()) {}

    std::string pattern;
    Mode mode;
    RE2 program;
  };

  const Compiled& Compile(std::string_view pattern, Mode mode, int64_t* steps);

  std::vector<std::unique_ptr<Compiled>> recent_;
  absl::Status unsupported_;
};

// Treating these as invalid would let a negated filter select every element.
absl::Status CheckSupport(const RE2& program) {
  if (program.error_code() == RE2::ErrorRepeatSize) {
    return absl::InvalidArgumentError(
        "a regular expression has a descending range of repetitions, or more than 1000 of them. "
        "Nested repetitions multiply");
  }
  const std::string& part = program.error_arg();
  const bool names_class = part.starts_with("\\p") || part.starts_with("\\P");
  if (program.error_code() == RE2::ErrorBadCharRange && names_class)
    return absl::InvalidArgumentError("a regular expression has an unsupported Unicode class");
  return absl::OkStatus();
}

const Patterns::Compiled& Patterns::Compile(std::string_view pattern, Mode mode, int64_t* steps) {
  constexpr size_t kRecentMax = 32;
  constexpr int64_t kStepsPerInstruction = 64;
  for (const auto& known : recent_) {
    if (known->mode == mode && known->pattern == pattern) return *known;
  }
  if (recent_.size() == kRecentMax) recent_.pop_back();
  const Compiled& added = *recent_.emplace_back(std::make_unique<Compiled>(pattern, mode));
  *steps -= kStepsPerInstruction * (added.program.ProgramSize() + std::ssize(pattern) + 1);
  unsupported_.Update(CheckSupport(added.program));
  if (added.program.error_code() == RE2::ErrorPatternTooLarge || !unsupported_.ok()) *steps = -1;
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

using Selectors = absl::Span<const Selector>;

bool Precedes(View a, View b) {
  return Less(a, b) || (a.tag() == Tag::kFalse && b.tag() == Tag::kTrue);
}

bool PrecedesOrEquals(View a, View b) {
  return Precedes(a, b) || (!a.is_container() && Equal(a, b, Equality::kNumeric));
}

// A depth-first walk. Each method that takes a visitor returns false if the walk must end.
class Evaluator {
 public:
  Evaluator(View root, int64_t* steps) : root_(root), steps_(*steps) {}

  const Patterns& patterns() const { return patterns_; }

  bool Walk(View value, Selectors query, MatchVisitor visit) {
    if (query.empty()) return visit(value, location_);
    if (!value.is_container()) return true;
    const Selector& first = query.front();
    for (const Selector& selector : query.first(first.segment_size)) {
      if (!Spend(1) || !Apply(selector, value, query.subspan(first.segment_size), visit))
        return false;
    }
    return !first.descends || EnterEach(value, /*filter=*/nullptr, query, visit);
  }

  bool Spend(size_t steps) { return (steps_ -= static_cast<int64_t>(steps)) >= 0; }

 private:
  using Type = Expression::Type;
  using Predicate = absl::FunctionRef<bool(View)>;

  bool Enter(const Child& child, Selectors rest, MatchVisitor visit) {
    if (!Spend(1)) return false;
    if (!rest.empty() && !child.value.is_container()) return true;
    location_.push_back(child.position);
    const bool continues = Walk(child.value, rest, visit);
    location_.pop_back();
    return continues;
  }

  bool EnterEach(View container, const Expression* filter, Selectors rest, MatchVisitor visit) {
    for (const Child child : container) {
      const bool passes = filter == nullptr || Holds(*filter, child.value);
      if (passes ? !Enter(child, rest, visit) : steps_ < 0) return false;
    }
    return true;
  }

  bool Apply(const Selector& selector, View container, Selectors rest, MatchVisitor visit) {
    switch (selector.type) {
      case Selector::Type::kName:
      case Selector::Type::kIndex: {
        const std::optional<Child> child = Lookup(selector, container);
        return !child.has_value() || Enter(*child, rest, visit);
      }
      case Selector::Type::kSlice:
        return !container.is_array() || EnterSlice(selector, container, rest, visit);
      case Selector::Type::kWildcard:
      case Selector::Type::kFilter:
        break;
    }
    return EnterEach(container, selector.filter, rest, visit);
  }

  std::optional<Child> Lookup(const Selector& selector, View container) {
    if (container.is_object() != (selector.type == Selector::Type::kName)) return std::nullopt;
    const int64_t size = container.size();
    Spend(container.is_branch() ? selector.name.size() : size);
    if (container.is_object()) return container.Find(selector.name);
    const int64_t index = selector.index < 0 ? size + selector.index : selector.index;
    return index >= 0 && index < size ? std::optional(*container.begin(index)) : std::nullopt;
  }

  bool EnterSlice(const Selector& slice, View array, Selectors rest, MatchVisitor visit) {
    const int64_t size = array.size();
    const int64_t shift = slice.step < 0 ? 1 : 0;
    const auto bound = [&](int64_t index) {
      return std::clamp(index < 0 ? size + index : index, -shift, size - shift);
    };
    const int64_t start = bound(slice.index);
    const int64_t end = bound(slice.end);
    absl::InlinedVector<Child, 16> packed;  // A packed array can only be read from its start.
    for (auto next = array.begin(); !array.is_branch() && next != array.end(); ++next) {
      if (std::ssize(packed) > std::max(start, end)) break;
      packed.push_back(*next);
    }
    Spend(packed.size());
    for (int64_t i = start; slice.step > 0 ? i < end : slice.step < 0 && i > end; i += slice.step) {
      if (!Enter(array.is_branch() ? *array.begin(i) : packed[i], rest, visit)) return false;
    }
    return true;
  }

  // The result means nothing once the steps are exhausted.
  bool Holds(const Expression& test, View current) {
    if (!Spend(1)) return false;
    if (!test.is_logical()) return AnyValue(test, current, [](View) { return true; });
    const auto holds = [&](const Expression* operand) { return Holds(*operand, current); };
    if (test.type == Type::kOr) return std::ranges::any_of(test.operands, holds);
    if (test.type == Type::kAnd) return std::ranges::all_of(test.operands, holds);
    if (test.type == Type::kNot) return !holds(test.operands[0]);
    if (test.type == Type::kNotEqual) return !AnyPair(Type::kEqual, test, current);
    return AnyPair(test.type, test, current);
  }

  bool AnyPair(Type relation, const Expression& test, View current) {
    const Expression& left = *test.operands[0];
    const Expression& right = *test.operands[1];
    bool has_left = false;
    const bool found = AnyValue(left, current, [&](View a) {
      has_left = true;
      return AnyValue(right, current, [&](View b) { return Relates(relation, a, b); });
    });
    if (has_left || (left.is_query() && right.is_query())) return found;
    // RedisJSON has no functions, so here two absent values are equal, as in RFC 9535.
    const bool accepts_equal = relation == Type::kEqual || relation == Type::kLessOrEqual ||
                               relation == Type::kGreaterOrEqual;
    return accepts_equal && !Holds(right, current);
  }

  bool Relates(Type relation, View a, View b) {
    if (!Spend(1 + std::min(a.bytes(), b.bytes()) / 4)) return false;
    if (relation == Type::kEqual) return Equal(a, b, Equality::kNumeric);
    if (relation == Type::kLess) return Precedes(a, b);
    if (relation == Type::kGreater) return Precedes(b, a);
    if (relation == Type::kLessOrEqual) return PrecedesOrEquals(a, b);
    if (relation == Type::kGreaterOrEqual) return PrecedesOrEquals(b, a);
    if (!a.is_string() || !b.is_string()) return false;
    auto mode = relation == Type::kMatch ? Patterns::Mode::kWhole : Patterns::Mode::kPart;
    if (relation == Type::kRegex) mode = Patterns::Mode::kRe2Part;
    return patterns_.Matches(a.string(), b.string(), mode, &steps_);
  }

  // True if one of the term's values satisfies the predicate.
  bool AnyValue(const Expression& term, View current, Predicate accepts) {
    if (term.type == Type::kLiteral) return accepts(term.literal.view());
    if (term.is_query()) {
      return !Walk(term.type == Type::kRootQuery ? root_ : current, term.query,
                   [&](View value, Location) { return !accepts(value); });
    }
    const Expression& argument = *term.operands[0];
    const auto accepts_count = [&](size_t count) {
      return accepts(Value::OfInteger(count).view());
    };
    if (term.type == Type::kLength) {
      return AnyValue(argument, current, [&](View value) {
        if (value.is_string()) return accepts_count(CodePointsIn(value.string()));
        return value.is_container() && accepts_count(value.size());
      });
    }
    size_t count = 0;
    View last = current;
    AnyValue(argument, current, [&](View value) {
      ++count;
      last = value;
      return false;
    });
    return term.type == Type::kCount ? accepts_count(count) : count == 1 && accepts(last);
  }

  size_t CodePointsIn(std::string_view text) {
    Spend(text.size() / 4);
    return std::ranges::count_if(text, [](char c) { return (c & 0xc0) != 0x80; });
  }

  const View root_;
  int64_t& steps_;
  absl::InlinedVector<uint32_t, 16> location_;
  Patterns patterns_;
};

}  // namespace

absl::Status Select(View root, Selectors query, int64_t* steps, MatchVisitor visit) {
  constexpr size_t kStepsPerMatch = 24;  // It bounds the memory of a caller that keeps all matches.
  Evaluator evaluator(root, steps);
  evaluator.Walk(root, query, [&](View value, Location location) {
    return evaluator.Spend(kStepsPerMatch + location.size()) && visit(value, location);
  });
  if (*steps >= 0) return absl::OkStatus();
  RETURN_IF_ERROR(evaluator.patterns().unsupported());
  return absl::ResourceExhaustedError(
      "the path needs too much work. Use fewer '..' and filters, or a smaller regular expression");
}

}  // namespace slotmesh::node::json
