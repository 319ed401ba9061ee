#include "node/commands/server/info_text.h"

#include <charconv>
#include <iterator>
#include <limits>

#include "slots/base/time_units.h"

namespace slotmesh::node {

std::string HumanBytes(uint64_t bytes) {
  constexpr uint64_t kStep = 1024;
  constexpr char kUnits[] = {'K', 'M', 'G', 'T', 'P'};
  if (bytes < kStep) return absl::StrCat(bytes, "B");
  double value = static_cast<double>(bytes) / kStep;
  size_t unit = 0;
  while (value >= kStep && unit + 1 < sizeof(kUnits)) {
    value /= kStep;
    ++unit;
  }
  return FixedPoint(value, 2) + kUnits[unit];
}

std::string FixedPoint(double value, int digits) {
  using Limits = std::numeric_limits<double>;
  char text[sizeof("-0.") + Limits::max_exponent10 + Limits::max_digits10];
  return {text, std::to_chars(text, std::end(text), value, std::chars_format::fixed, digits).ptr};
}

std::string SecondsOfMicros(int64_t micros) {
  return absl::StrCat(micros / kMicrosPerSecond, ".",
                      absl::Dec(micros % kMicrosPerSecond, absl::kZeroPad6));
}

void InfoText::Section(std::string_view title) {
  AddSections("# ");
  text_.Append(title);
  text_.Append("\r\n");
}

void InfoText::AddBytes(std::string_view name, uint64_t bytes) {
  Add(name, bytes);
  text_.Append(name);
  Line("_human", HumanBytes(bytes));
}

void InfoText::AddSections(std::string_view sections) {
  if (sections.empty()) return;
  if (!text_.empty()) text_.Append("\r\n");
  text_.Append(sections);
}

void InfoText::Line(std::string_view name, std::string_view value) {
  text_.Append(name);
  text_.Append(":");
  text_.Append(value);
  text_.Append("\r\n");
}

}  // namespace slotmesh::node
