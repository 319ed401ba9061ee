#include "node/json/number_text.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <iterator>

#include "absl/strings/charconv.h"
#include "node/resp/numbers.h"

namespace slotmesh::node::json {
namespace {

// Most doubles in documents have few digits. Keeping those saves memory, and both conversions.
std::optional<Value> ParseShortDecimal(std::string_view text) {
  if (text.size() >= sizeof("-0.0000123456789")) return std::nullopt;
  const bool negative = text[0] == '-';
  const char* at = text.data() + negative;
  const char* const end = text.data() + text.size();
  int64_t digits = 0;
  int64_t scale = 0;
  for (bool in_fraction = false; at != end && *at != 'e' && *at != 'E'; ++at) {
    if (*at == '.') {
      in_fraction = true;
      continue;
    }
    digits = digits * 10 + (*at - '0');
    scale += in_fraction;
    if (digits > INT32_MAX) return std::nullopt;
  }
  int exponent = 0;
  if (at != end && std::from_chars(at + 1, end, exponent).ec != std::errc()) return std::nullopt;
  scale -= exponent;
  if (digits == 0 || scale < 0 || scale > kDecimalScaleMax) return std::nullopt;
  return Value::OfDecimal(negative ? -digits : digits, scale);
}

// Writes the number 0.DIGITS * 10^point.
char* PlacePoint(std::string_view digits, int point, char* out) {
  constexpr int kPlainPointMin = -4;
  constexpr int kPlainPointMax = 16;
  const auto write = [&out](std::string_view text) { out += text.copy(out, text.size()); };
  while (digits.size() > 1 && digits.back() == '0') digits.remove_suffix(1);
  if (point < kPlainPointMin || point > kPlainPointMax) {
    *out++ = digits[0];
    if (digits.size() > 1) write(".");
    write(digits.substr(1));
    write("e");
    return std::to_chars(out, out + sizeof("-324"), point - 1).ptr;
  }
  if (point <= 0) {
    write("0.");
    out = std::fill_n(out, -point, '0');
    write(digits);
  } else if (std::ssize(digits) > point) {
    write(digits.substr(0, point));
    write(".");
    write(digits.substr(point));
  } else {
    write(digits);
    out = std::fill_n(out, point - std::ssize(digits), '0');
    write(".0");
  }
  return out;
}

char* WriteDouble(View number, char* out) {
  char text[kNumberTextMax];
  if (number.tag() >= Tag::kDecimal) {
    const auto digits = PayloadOf<int32_t>(number.encoded());
    if (digits < 0) *out++ = '-';
    const size_t size = FormatUint64(std::abs(digits), text);
    return PlacePoint({text, size}, static_cast<int>(size) - DecimalScale(number.tag()), out);
  }
  const double value = number.number();
  if (std::signbit(value)) *out++ = '-';
  // The text has the form 1e+02 or 1.5e-100.
  char* const end =
      std::to_chars(text, std::end(text), std::abs(value), std::chars_format::scientific).ptr;
  char* const e = end[-4] == 'e' ? end - 4 : end - 5;
  int exponent = 0;
  std::from_chars(e[1] == '+' ? e + 2 : e + 1, end, exponent);
  char* const first = text[1] == '.' ? text + 1 : text;
  *first = text[0];
  return PlacePoint({first, e}, exponent + 1, out);
}

}  // namespace

std::optional<Value> ParseNumber(std::string_view text) {
  if (const auto integer = ParseInt64(text)) return Value::OfInteger(*integer);
  if (auto decimal = ParseShortDecimal(text)) return decimal;
  if (const auto large = ParseUint64(text)) return Value::OfInteger(*large);
  double value = 0;
  const char* const end = text.data() + text.size();
  if (std::from_chars(text.data(), end, value).ec != std::errc()) {
    // Only Abseil's slower function tells an underflow from an overflow.
    absl::from_chars(text.data(), end, value);
    if (std::abs(value) > 1) return std::nullopt;
  }
  return Value::OfDouble(value);
}

size_t FormatNumber(View number, char* out) {
  if (number.kind() == Kind::kDouble) return WriteDouble(number, out) - out;
  if (number.tag() == Tag::kUint64) return FormatUint64(number.integer(), out);
  return FormatInt64(number.integer(), out);
}

}  // namespace slotmesh::node::json
