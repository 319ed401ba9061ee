#include "node/sketches/portable_math.h"

#include <cmath>
#include <numbers>

namespace slotmesh::node {

double PortableLog(double x) {
  // ln 2 in two parts. The product of the first with any exponent is exact.
  constexpr double kLn2High = 0x1.62e42feep-1;
  constexpr double kLn2Low = 0x1.a39ef35793c76p-33;
  constexpr double kCoefficients[] = {2.0 / 21, 2.0 / 19, 2.0 / 17, 2.0 / 15, 2.0 / 13,
                                      2.0 / 11, 2.0 / 9,  2.0 / 7,  2.0 / 5,  2.0 / 3};
  int exponent = 0;
  double mantissa = std::frexp(x, &exponent);
  if (mantissa < std::numbers::sqrt2 / 2) {
    mantissa *= 2;
    --exponent;
  }
  // ln(1 + f) = 2s + 2s^3/3 + 2s^5/5 + ..., where s = f / (2 + f), and so 2s = f - sf.
  const double f = mantissa - 1;
  const double s = f / (2 + f);
  double series = 0;
  for (const double coefficient : kCoefficients) series = (series + coefficient) * (s * s);
  const double high = exponent * kLn2High + f;
  const double rounded_off = exponent * kLn2High - high + f;
  return high + (rounded_off + exponent * kLn2Low - s * (f - series));
}

}  // namespace slotmesh::node
