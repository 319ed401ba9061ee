// INFO's text: sections of "name:value" lines, and the ways in which it writes numbers.
//
//   InfoText text;
//   text.Section("Clients");
//   text.Add("connected_clients", 3);
//
// Not thread-safe; owns the text.
#ifndef SLOTMESH_NODE_COMMANDS_SERVER_INFO_TEXT_H_
#define SLOTMESH_NODE_COMMANDS_SERVER_INFO_TEXT_H_

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>

#include "node/resp/numbers.h"
#include "node/resp/output_buffer.h"
#include "slots/base/strings.h"

namespace slotmesh::node {

// "0B", "894.78K", "1.00G": the largest unit of 1024 that leaves at least 1.
std::string HumanBytes(uint64_t bytes);
// With `digits` digits behind the point, like printf's %.*f. REQUIRES: 0 <= digits <= 17.
std::string FixedPoint(double value, int digits);
// "1.234567" of 1234567. REQUIRES: micros >= 0.
std::string SecondsOfMicros(int64_t micros);

class InfoText {
 public:
  // Begins a section; an empty line stands between two.
  void Section(std::string_view title);

  template <std::integral Number>
  void Add(std::string_view name, Number value) {
    char digits[kInt64TextMax];
    const size_t size =
        std::is_signed_v<Number> ? FormatInt64(value, digits) : FormatUint64(value, digits);
    Line(name, {digits, size});
  }
  void Add(std::string_view name, bool value) { Line(name, value ? "1" : "0"); }
  void Add(std::string_view name, std::string_view value) { Line(name, value); }
  void Add(std::string_view name, const char* value) { Line(name, value); }
  // `digits` behind the point.
  void Add(std::string_view name, double value, int digits) {
    Line(name, FixedPoint(value, digits));
  }
  // Bytes, and the same again for people as <name>_human.
  void AddBytes(std::string_view name, uint64_t bytes);

  // Lines that are written already, with their ends.
  void AddLines(std::string_view lines) { text_.Append(lines); }
  // Sections that are written already.
  void AddSections(std::string_view sections);

  // Returns a copy.
  std::string text() const { return text_.ToString(); }
  size_t memory_bytes() const { return text_.memory_bytes(); }

 private:
  void Line(std::string_view name, std::string_view value);

  OutputBuffer text_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_SERVER_INFO_TEXT_H_
