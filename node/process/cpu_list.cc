#include "node/process/cpu_list.h"

#include <charconv>
#include <cstdint>

#include "node/threads/pinning.h"

namespace slotmesh::node {
namespace {

// Takes the mark off the front, if it stands there.
bool Take(char mark, std::string_view* text) {
  if (!text->starts_with(mark)) return false;
  text->remove_prefix(1);
  return true;
}

// Takes a number off the front; -1 if there is none.
int TakeCpuNumber(std::string_view* text) {
  int number = -1;
  if (text->starts_with('-')) return number;
  const auto [end, error] = std::from_chars(text->data(), text->data() + text->size(), number);
  text->remove_prefix(static_cast<size_t>(end - text->data()));
  return number;
}

}  // namespace

std::optional<cpu_set_t> ParseCpuList(std::string_view text) {
  cpu_set_t set;
  CPU_ZERO(&set);
  do {
    const int first = TakeCpuNumber(&text);
    const int last = Take('-', &text) ? TakeCpuNumber(&text) : first;
    const int step = Take(':', &text) ? TakeCpuNumber(&text) : 1;
    if (first < 0 || last < first || last >= CPU_SETSIZE || step < 1) return std::nullopt;
    for (int64_t cpu = first; cpu <= last; cpu += step) CPU_SET(cpu, &set);
  } while (Take(',', &text));
  if (!text.empty()) return std::nullopt;
  return set;
}

CpuScope::CpuScope(std::string_view list) {
  const std::optional<cpu_set_t> wanted = ParseCpuList(list);
  cpu_set_t before;
  if (!wanted.has_value() || sched_getaffinity(0, sizeof(before), &before) != 0) return;
  ok_ = PinThisThread(*wanted);
  if (ok_) before_ = before;
}

CpuScope::~CpuScope() {
  if (before_.has_value()) PinThisThread(*before_);
}

}  // namespace slotmesh::node
