// Text for people: tables and numbers with units. Pure functions.
#ifndef SLOTMESH_ADMIN_CLI_TABLE_H_
#define SLOTMESH_ADMIN_CLI_TABLE_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/time/time.h"
#include "admin/view/byte_text.h"

namespace slotmesh::admin {

// Columns as wide as their widest cell, two blanks apart; a title that starts with '>' makes its
// column right-aligned. Lines have no trailing blanks. Widths are a terminal's. A title that
// ends with '~' lets Render() cut the middle out of its cells.
class Table {
 public:
  explicit Table(std::vector<std::string> titles);
  void Add(std::vector<std::string> row);  // REQUIRES: as many cells as titles.
  // If `width` is not 0 and the table is wider, it leaves out the columns of `dispensable` in that
  // order, and then cuts cells.
  std::string Render(size_t width = 0, const std::vector<std::string>& dispensable = {}) const;

 private:
  // 0 for a column that is left out.
  std::vector<size_t> FitColumns(size_t width, const std::vector<std::string>& dispensable) const;

  std::vector<std::string> titles_;
  std::vector<bool> right_;
  std::vector<bool> flexible_;
  std::vector<std::vector<std::string>> rows_;
};

// Breaks the lines of `text` at blanks, so that they fit `width` unless that is 0. The rest of a
// line is indented to the end of the last gap of several blanks in the line's first half.
std::string Wrapped(const std::string& text, size_t width);

std::string HumanMicros(uint64_t micros);             // "<1 µs", "250 µs", "1.5 ms"
std::string HumanPercent(double part, double whole);  // "0.4%", "37%"; "-" without a whole
std::string HumanCount(double count);                 // "812", "15.4k", "2.1M"
std::string HumanTime(absl::Duration time);           // "0:07", "12:34", "3:00:00"

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_TABLE_H_
