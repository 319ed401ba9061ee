#include "node/types/vector_filter.h"

#include <algorithm>
#include <cmath>
#include <list>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "absl/container/inlined_vector.h"
#include "absl/strings/ascii.h"
#include "absl/strings/charconv.h"
#include "node/resp/numbers.h"
#include "node/types/json_member.h"

namespace slotmesh::node {
namespace {

// 0 for what is not a number as a whole.
double FilterNumberIn(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
  return ParseDouble(text).value_or(0);
}

}  // namespace

// One element's attributes, and what the steps have made of them so far.
class VectorFilter::Run {
 public:
  Run(const VectorFilter& filter, std::string_view attributes)
      : filter_(filter), attributes_(attributes) {}

  bool Accepts() {
    for (const Step& step : filter_.steps_) {
      if (step.kind == Kind::kOperator) {
        Apply(step.operation);
      } else if (step.kind != Kind::kMember) {
        stack_.push_back(step);
      } else if (!PushMember(step.text)) {
        return false;
      }
    }
    return IsTrue(stack_.back());
  }

 private:
  static Step Number(double number) { return {.kind = Kind::kNumber, .number = number}; }
  static double NumberOf(const Step& value) {
    if (value.kind == Kind::kNumber) return value.number;
    return value.kind == Kind::kText ? FilterNumberIn(value.text) : 0;
  }
  static bool IsTrue(const Step& value) {
    if (value.kind == Kind::kNumber) return value.number != 0;
    if (value.kind == Kind::kText) return !value.text.empty();
    return value.kind == Kind::kList;
  }
  static bool AreEqual(const Step& a, const Step& b) {
    if (a.kind == Kind::kText && b.kind == Kind::kText) return a.text == b.text;
    if (a.kind == Kind::kNull || b.kind == Kind::kNull) return a.kind == b.kind;
    return NumberOf(a) == NumberOf(b);
  }

  bool PushMember(std::string_view name) {
    const std::optional<std::string_view> json = FindJsonMember(attributes_, name);
    Step value;
    if (!json || !FromJson(*json, &value)) return false;
    stack_.push_back(value);
    return true;
  }

  // False for what is no value here: objects, and what is not JSON.
  bool FromJson(std::string_view json, Step* value) {
    *value = {.kind = Kind::kNumber};
    if (json == "null") {
      value->kind = Kind::kNull;
    } else if (json == "true" || json == "false") {
      value->number = json == "true";
    } else if (json.front() == '[') {
      *value = {.kind = Kind::kList, .text = json};
    } else if (json.front() == '"') {
      *value = {.kind = Kind::kText, .text = json.substr(1, json.size() - 2)};
      if (json.find('\\') != std::string_view::npos) return Unescape(json, &value->text);
    } else {
      const char* const end = json.data() + json.size();
      const auto [read_to, error] = absl::from_chars(json.data(), end, value->number);
      return read_to == end && error != std::errc::invalid_argument &&
             !absl::ascii_isalpha(json[0]);
    }
    return true;
  }
  bool Unescape(std::string_view json, std::string_view* text) {
    const auto parsed = nlohmann::json::parse(json, nullptr, /*allow_exceptions=*/false);
    if (!parsed.is_string()) return false;
    *text = unescaped_.emplace_back(parsed.get<std::string>());
    return true;
  }

  bool IsIn(const Step& value, const Step& where) {
    if (where.kind == Kind::kText) {
      return value.kind == Kind::kText && where.text.find(value.text) != std::string_view::npos;
    }
    if (where.kind != Kind::kList) return false;
    if (where.list == 0) {
      return AnyJsonElement(where.text, [&](std::string_view json) {
        Step element;
        return FromJson(json, &element) && AreEqual(value, element);
      });
    }
    for (const Step& element : filter_.lists_[where.list - 1]) {
      if (AreEqual(value, element)) return true;
    }
    return false;
  }

  void Apply(Operator operation) {
    const Step right = stack_.back();
    if (operation == Operator::kNot) {
      stack_.back() = Number(!IsTrue(right));
      return;
    }
    stack_.pop_back();
    stack_.back() = Number(Result(operation, stack_.back(), right));
  }

  double Result(Operator operation, const Step& a, const Step& b) {
    switch (operation) {
      case Operator::kOr:
        return IsTrue(a) || IsTrue(b);
      case Operator::kAnd:
        return IsTrue(a) && IsTrue(b);
      case Operator::kEqual:
        return AreEqual(a, b);
      case Operator::kNotEqual:
        return !AreEqual(a, b);
      case Operator::kLess:
        return NumberOf(a) < NumberOf(b);
      case Operator::kLessOrEqual:
        return NumberOf(a) <= NumberOf(b);
      case Operator::kGreater:
        return NumberOf(a) > NumberOf(b);
      case Operator::kGreaterOrEqual:
        return NumberOf(a) >= NumberOf(b);
      case Operator::kIn:
        return IsIn(a, b);
      case Operator::kAdd:
        return NumberOf(a) + NumberOf(b);
      case Operator::kSubtract:
        return NumberOf(a) - NumberOf(b);
      case Operator::kMultiply:
        return NumberOf(a) * NumberOf(b);
      case Operator::kDivide:
        return NumberOf(a) / NumberOf(b);
      case Operator::kRemainder:
        return std::fmod(NumberOf(a), NumberOf(b));
      case Operator::kPower:
        return std::pow(NumberOf(a), NumberOf(b));
      case Operator::kNot:
      case Operator::kOpen:
        break;
    }
    return 0;
  }

  const VectorFilter& filter_;
  const std::string_view attributes_;
  absl::InlinedVector<Step, 8> stack_;
  std::list<std::string> unescaped_;  // What values borrow.
};

bool VectorFilter::Accepts(std::string_view attributes) const {
  return !attributes.empty() && Run(*this, attributes).Accepts();
}

}  // namespace slotmesh::node
