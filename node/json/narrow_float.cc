#include "node/json/narrow_float.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <iterator>
#include <utility>

#include "node/json/builder.h"
#include "node/json/number_text.h"

namespace slotmesh::node::json {
namespace {

double RoundTo(double number, FloatFormat format) {
  int exponent = 0;
  std::frexp(number, &exponent);
  const int last_bit = std::max(exponent, 3 - format.exponent_max) - format.precision;
  return std::ldexp(std::nearbyint(std::ldexp(number, -last_bit)), last_bit);
}

bool IsArrayOfNumbers(View container) {
  for (const Child child : container) {
    if (!child.value.is_number()) return false;
  }
  return container.is_array();
}

bool CopyNarrowed(View value, FloatFormat format, bool narrows, Builder& copy) {
  if (value.is_string()) {
    copy.AddString(value.string());
  } else if (!value.is_container()) {
    std::optional<Value> scalar = narrows ? Narrow(value.number(), format) : Value::CopyOf(value);
    if (!scalar.has_value()) return false;
    copy.Add(*std::move(scalar));
  } else {
    if (!copy.Open(value.is_object())) return false;
    const bool narrows_children = IsArrayOfNumbers(value);
    for (const Child child : value) {
      if (value.is_object()) copy.AddName(child.name().string());
      if (!CopyNarrowed(child.value, format, narrows_children, copy)) return false;
    }
    copy.Close();
  }
  return true;
}

}  // namespace

std::optional<Value> Narrow(double number, FloatFormat format) {
  constexpr auto kScientific = std::chars_format::scientific;
  if (!std::isfinite(number)) return std::nullopt;
  if (format.precision == kFloat64.precision) return Value::OfDouble(number);
  const double rounded = RoundTo(number, format);
  if (std::abs(rounded) >= std::ldexp(1, format.exponent_max)) return std::nullopt;
  char text[kNumberTextMax];
  if (format.precision == kFloat32.precision) {
    const auto single = static_cast<float>(rounded);
    return ParseNumber({text, std::to_chars(text, std::end(text), single, kScientific).ptr});
  }
  if (rounded == std::trunc(rounded)) return Value::OfDouble(rounded);
  for (int decimals = 0;; ++decimals) {  // Five digits identify any number of 16 bits.
    std::optional<Value> shortest = ParseNumber(
        {text, std::to_chars(text, std::end(text), rounded, kScientific, decimals).ptr});
    if (!shortest || RoundTo(shortest->view().number(), format) == rounded) return shortest;
  }
}

std::optional<Value> NarrowArrays(View value, FloatFormat format) {
  Builder copy;
  if (!CopyNarrowed(value, format, /*narrows=*/false, copy)) return std::nullopt;
  return copy.Finish();
}

}  // namespace slotmesh::node::json
