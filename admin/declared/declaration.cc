#include "admin/declared/declaration.h"

#include <charconv>
#include <system_error>

namespace slotmesh::admin {

std::string_view NameIn(std::string_view hostname) {
  return hostname.substr(0, hostname.find('.'));
}

std::string_view DomainIn(std::string_view hostname) {
  return hostname.substr(NameIn(hostname).size());
}

std::optional<uint32_t> OrdinalOf(std::string_view name) {
  const size_t dash = name.rfind('-');
  if (dash == std::string_view::npos) return std::nullopt;
  const std::string_view digits = name.substr(dash + 1);
  uint32_t ordinal = 0;
  const auto [end, error] = std::from_chars(digits.begin(), digits.end(), ordinal);
  if (error != std::errc() || end != digits.end()) return std::nullopt;
  return ordinal;
}

}  // namespace slotmesh::admin
