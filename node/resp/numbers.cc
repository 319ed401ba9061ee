#include "node/resp/numbers.h"

#include <array>
#include <bit>
#include <cerrno>
#include <charconv>
#include <cmath>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <iterator>
#include <limits>

#include "node/resp/split_args.h"

namespace slotmesh::node {
namespace {

constexpr char kTwoDigits[] =
    "0001020304050607080910111213141516171819202122232425262728293031323334353637383940414243444546"
    "4748"
    "4950515253545556575859606162636465666768697071727374757677787980818283848586878889909192939495"
    "9697"
    "9899";

constexpr std::array<uint64_t, 20> kPowersOfTen = [] {
  std::array<uint64_t, 20> powers{};
  uint64_t power = 1;
  for (uint64_t& p : powers) {
    p = power;
    power *= 10;
  }
  return powers;
}();

// The next two functions work on eight digits in one word, whose lowest byte is the first digit.
constexpr uint64_t kEachByte = 0x0101010101010101;
constexpr uint64_t kEightDigitsEnd = 100'000'000;
static_assert(std::endian::native == std::endian::little);

// Absent if one of the eight bytes is no digit. Each step joins neighbouring groups of digits.
std::optional<uint64_t> ParseEightDigits(const char* text) {
  uint64_t word = 0;
  std::memcpy(&word, text, sizeof(word));
  word ^= kEachByte * '0';
  // Adding 6 carries every value above 9 into the upper half of its byte.
  if (((word | (word + kEachByte * 6)) & (kEachByte * 0xf0)) != 0) return std::nullopt;
  word = (word * 10 + (word >> 8)) & 0x00ff00ff00ff00ff;
  word = (word * 100 + (word >> 16)) & 0x0000ffff0000ffff;
  return (word * 10'000 + (word >> 32)) & 0xffffffff;
}

// Each step halves all groups of digits. In this range, the two products with a shift equal
// divisions by 100 and by 10. REQUIRES: value < kEightDigitsEnd.
void FormatEightDigits(uint64_t value, char* out) {
  uint64_t word = value / 10'000 | (value % 10'000) << 32;
  uint64_t upper = (word * 10'486 >> 20) & 0x0000007f0000007f;
  word = upper | (word - upper * 100) << 16;
  upper = (word * 103 >> 10) & 0x000f000f000f000f;
  word = (upper | (word - upper * 10) << 8) + kEachByte * '0';
  std::memcpy(out, &word, sizeof(word));
}

// Not inlined, so that FormatUint64 stays small enough for the replies to inline it.
[[gnu::noinline]] size_t FormatManyDigits(uint64_t value, char* out) {
  const size_t first = FormatUint64(value / kEightDigitsEnd, out);
  FormatEightDigits(value % kEightDigitsEnd, out + first);
  return first + sizeof(value);
}

// All digits, canonical, at most `max`.
std::optional<uint64_t> ParseDigits(std::string_view text, uint64_t max) {
  if (text.empty() || text.size() > kInt64TextMax) return std::nullopt;
  if (text[0] == '0') return text.size() == 1 ? std::optional<uint64_t>(0) : std::nullopt;
  uint64_t value = 0;
  if (text.size() >= sizeof(value)) {
    const std::optional<uint64_t> first = ParseEightDigits(text.data());
    if (!first.has_value()) return std::nullopt;
    value = *first;
    text.remove_prefix(sizeof(value));
  }
  for (const char c : text) {
    const unsigned digit = static_cast<unsigned char>(c) - '0';
    if (digit > 9) return std::nullopt;
    if (__builtin_mul_overflow(value, uint64_t{10}, &value) ||
        __builtin_add_overflow(value, uint64_t{digit}, &value)) {
      return std::nullopt;
    }
  }
  if (value > max) return std::nullopt;
  return value;
}

double StringTo(const char* text, char** end, double) { return std::strtod(text, end); }
long double StringTo(const char* text, char** end, long double) { return std::strtold(text, end); }

template <typename Float>
std::optional<Float> ParseWithLibc(std::string_view text) {
  // Longer texts of digits are numbers too, but nobody means them.
  char buffer[kLongDoubleTextMax];
  if (text.empty() || text.size() >= sizeof(buffer) || IsSpace(text[0])) return std::nullopt;
  std::memcpy(buffer, text.data(), text.size());
  buffer[text.size()] = '\0';
  char* end;
  errno = 0;
  const Float value = StringTo(buffer, &end, Float());
  if (end != buffer + text.size() || std::isnan(value)) return std::nullopt;
  if (errno == ERANGE && (std::isinf(value) || value == 0)) return std::nullopt;
  return value;
}

// D.DIGITS times ten to `exponent`.
struct Decimal {
  char digits[17];
  int count = 0;
  int exponent = 0;
};

// Most prices and measurements have few decimal places, and need no general algorithm. No two
// numbers of at most 15 digits read as the same double, so these digits are the shortest.
bool FindShortDecimal(double magnitude, Decimal* decimal) {
  constexpr int kPlaces = 6;
  constexpr double kScale = 1e6;
  if (magnitude >= 1e9) return false;
  const int64_t scaled = std::llrint(magnitude * kScale);
  if (scaled == 0 || static_cast<double>(scaled) / kScale != magnitude) return false;
  char text[kInt64TextMax] = {};
  int count = static_cast<int>(FormatInt64(scaled, text));
  decimal->exponent = count - 1 - kPlaces;
  while (text[count - 1] == '0') --count;
  decimal->count = count;
  std::memcpy(decimal->digits, text, sizeof(decimal->digits));
  return true;
}

// The shortest that reads back as the number. REQUIRES: finite, not negative.
Decimal DecimalOf(double magnitude) {
  Decimal decimal;
  if (FindShortDecimal(magnitude, &decimal)) return decimal;
  char text[kDoubleTextMax];  // "1.25e-07"
  const char* const end =
      std::to_chars(text, std::end(text), magnitude, std::chars_format::scientific).ptr;
  const char* p = text;
  int count = 0;  // As a field, it would be loaded again after each store of a character.
  for (; *p != 'e'; ++p) {
    if (*p != '.') decimal.digits[count++] = *p;
  }
  decimal.count = count;
  const bool negative = *++p == '-';
  (void)std::from_chars(p + 1, end, decimal.exponent);
  if (negative) decimal.exponent = -decimal.exponent;
  return decimal;
}

// Writes text or repeats a character, and returns the end.
char* Put(const char* text, int count, char* out) {
  std::memcpy(out, text, static_cast<size_t>(count));
  return out + count;
}
char* PutZeros(int count, char* out) {
  std::memset(out, '0', static_cast<size_t>(count));
  return out + count;
}

// The limits between the notations are those of the fpconv library, which Redis and Valkey use.
char* PutDecimal(const Decimal& decimal, char* out) {
  const auto& [digits, count, exponent] = decimal;
  const int zeros =
      exponent + 1 - count;  // Behind the digits; negative: of them, some are decimals.
  if (zeros >= 0 && exponent < count + 7) return PutZeros(zeros, Put(digits, count, out));
  if (zeros < 0 && (zeros > -7 || std::abs(exponent) < 4)) {
    if (exponent < 0) return Put(digits, count, PutZeros(-exponent - 1, Put("0.", 2, out)));
    out = Put(digits, exponent + 1, out);
    *out++ = '.';
    return Put(digits + exponent + 1, count - exponent - 1, out);
  }
  *out++ = digits[0];
  if (count > 1) {
    *out++ = '.';
    out = Put(digits + 1, count - 1, out);
  }
  *out++ = 'e';
  *out++ = exponent < 0 ? '-' : '+';
  return out + FormatUint64(static_cast<uint64_t>(std::abs(exponent)), out);
}

}  // namespace

int DigitCount(uint64_t value) {
  // log10 from log2 by 1233/4096, then corrected.
  const int bits = 64 - std::countl_zero(value | 1);
  const int guess = (bits * 1233) >> 12;
  return guess + (guess < 20 && (value | 1) >= kPowersOfTen[guess] ? 1 : 0);
}

size_t FormatUint64(uint64_t value, char* out) {
  if (value >= kEightDigitsEnd) return FormatManyDigits(value, out);
  const int digits = DigitCount(value);
  char* p = out + digits;
  while (value >= 100) {
    p -= 2;
    std::memcpy(p, kTwoDigits + (value % 100) * 2, 2);
    value /= 100;
  }
  if (value >= 10) {
    std::memcpy(p - 2, kTwoDigits + value * 2, 2);
  } else {
    p[-1] = static_cast<char>('0' + value);
  }
  return static_cast<size_t>(digits);
}

size_t FormatInt64(int64_t value, char* out) {
  if (value >= 0) return FormatUint64(static_cast<uint64_t>(value), out);
  *out = '-';
  return 1 + FormatUint64(0 - static_cast<uint64_t>(value), out + 1);
}

std::optional<int64_t> ParseInt64(std::string_view text) {
  if (!text.empty() && text[0] == '-') {
    const auto value = ParseDigits(text.substr(1), uint64_t{1} << 63);
    if (!value.has_value() || *value == 0) return std::nullopt;
    return static_cast<int64_t>(0 - *value);
  }
  const auto value = ParseDigits(text, std::numeric_limits<int64_t>::max());
  if (!value.has_value()) return std::nullopt;
  return static_cast<int64_t>(*value);
}

std::optional<uint64_t> ParseUint64(std::string_view text) {
  return ParseDigits(text, std::numeric_limits<uint64_t>::max());
}

std::optional<double> ParseDouble(std::string_view text) {
  double value;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error == std::errc() && end == text.data() + text.size()) {
    if (std::isnan(value)) return std::nullopt;
    return value;
  }
  return ParseWithLibc<double>(text);  // '+', hexadecimal, out of range.
}

std::optional<long double> ParseLongDouble(std::string_view text) {
  return ParseWithLibc<long double>(text);
}

size_t FormatDouble(double value, char* out) {
  if (std::isnan(value)) return std::strlen(std::strcpy(out, "nan"));
  if (std::isinf(value)) return std::strlen(std::strcpy(out, value > 0 ? "inf" : "-inf"));
  constexpr double kWholeMax = 0x1p62;
  const bool negative_zero = value == 0 && std::signbit(value);
  if (std::abs(value) <= kWholeMax && value == std::trunc(value) && !negative_zero) {
    return FormatInt64(static_cast<int64_t>(value), out);
  }
  char* p = out;
  if (std::signbit(value)) *p++ = '-';
  return static_cast<size_t>(PutDecimal(DecimalOf(std::abs(value)), p) - out);
}

size_t FormatSampleValue(double value, char* out) {
  constexpr double kPlainEnd = 1e16;
  const auto put = [out](std::string_view text) { return text.copy(out, text.size()); };
  if (std::isnan(value)) return put("NaN");
  if (std::isinf(value)) return put(value > 0 ? "Infinity" : "-Infinity");
  const double magnitude = std::abs(value);
  if (magnitude < kPlainEnd && value == std::trunc(value)) return FormatDouble(value, out);
  const auto [digits, count, exponent] = DecimalOf(magnitude);
  const bool is_plain = magnitude >= 1 && magnitude < kPlainEnd;
  const int before_point = is_plain ? exponent + 1 : 1;
  char* p = out;
  if (value < 0) *p++ = '-';
  p = Put(digits, before_point, p);
  if (count > before_point) p = Put(digits + before_point, count - before_point, Put(".", 1, p));
  if (is_plain) return static_cast<size_t>(p - out);
  *p++ = 'E';
  return static_cast<size_t>(p - out) + FormatInt64(exponent, p);
}

size_t FormatDouble17(double value, char* out) {
  if (std::isnan(value) || std::isinf(value)) return FormatDouble(value, out);
  // What printf would write, several times faster.
  return static_cast<size_t>(
      std::to_chars(out, out + kDoubleTextMax, value, std::chars_format::general, 17).ptr - out);
}

size_t FormatLongDouble(long double value, char* out) {
  if (std::isnan(value)) return std::strlen(std::strcpy(out, "nan"));
  if (std::isinf(value)) return std::strlen(std::strcpy(out, value > 0 ? "inf" : "-inf"));
  constexpr int kDecimals = 17;
  // to_chars gives the same digits several times faster, but only for a double.
  const auto narrow = static_cast<double>(value);
  size_t n = narrow == value ? std::to_chars(out, out + kLongDoubleTextMax, narrow,
                                             std::chars_format::fixed, kDecimals)
                                       .ptr -
                                   out
                             : std::snprintf(out, kLongDoubleTextMax, "%.*Lf", kDecimals, value);
  if (std::memchr(out, '.', n) != nullptr) {
    while (out[n - 1] == '0') --n;
    if (out[n - 1] == '.') --n;
  }
  if (n == 2 && out[0] == '-' && out[1] == '0') {
    out[0] = '0';
    n = 1;
  }
  return n;
}

std::string DoubleText(double value) {
  char text[kDoubleTextMax];
  return std::string(text, FormatDouble(value, text));
}

std::string LongDoubleText(long double value) {
  char text[kLongDoubleTextMax];
  return std::string(text, FormatLongDouble(value, text));
}

std::optional<uint64_t> ParseMemory(std::string_view text) {
  size_t digits = 0;
  while (digits < text.size() && text[digits] >= '0' && text[digits] <= '9') ++digits;
  if (digits == 0) return std::nullopt;
  uint64_t value;
  const auto [end, error] = std::from_chars(text.data(), text.data() + digits, value);
  if (error != std::errc()) return std::nullopt;
  char unit[3] = {0, 0, 0};
  const std::string_view rest = text.substr(digits);
  if (rest.size() > 2) return std::nullopt;
  for (size_t i = 0; i < rest.size(); ++i) unit[i] = static_cast<char>(rest[i] | 0x20);
  uint64_t scale = 0;
  if (rest.empty() || std::strcmp(unit, "b") == 0) scale = 1;
  if (std::strcmp(unit, "k") == 0) scale = 1000;
  if (std::strcmp(unit, "kb") == 0) scale = 1024;
  if (std::strcmp(unit, "m") == 0) scale = 1000 * 1000;
  if (std::strcmp(unit, "mb") == 0) scale = 1024 * 1024;
  if (std::strcmp(unit, "g") == 0) scale = 1000ull * 1000 * 1000;
  if (std::strcmp(unit, "gb") == 0) scale = 1024ull * 1024 * 1024;
  if (scale == 0 || __builtin_mul_overflow(value, scale, &value)) return std::nullopt;
  return value;
}

}  // namespace slotmesh::node
