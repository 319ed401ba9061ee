#include "node/config/seed_address.h"

#include <arpa/inet.h>
#include <netinet/in.h>

#include <algorithm>
#include <optional>

#include "absl/strings/ascii.h"
#include "node/resp/numbers.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr size_t kHostBytesMax = 255;

std::optional<uint16_t> ParsePort(std::string_view text) {
  const std::optional<int64_t> port = ParseInt64(text);
  if (!port.has_value() || *port < 1 || *port > kPortMax) return std::nullopt;
  return static_cast<uint16_t>(*port);
}

absl::Status Invalid(std::string_view word, std::string_view problem) {
  return absl::InvalidArgumentError(StrCat("the seed '", word, "' ", problem));
}

}  // namespace

std::optional<std::string> ParseHost(std::string_view text) {
  if (text.empty() || text.size() > kHostBytesMax) return std::nullopt;
  if (text.starts_with('[') && text.ends_with(']')) {
    std::string address(text.substr(1, text.size() - 2));
    in6_addr unused{};
    if (inet_pton(AF_INET6, address.c_str(), &unused) != 1) return std::nullopt;
    if (address.contains('\0')) return std::nullopt;
    return address;
  }
  // Docker Compose puts underscores into the names of its containers.
  const bool is_name = std::all_of(text.begin(), text.end(), [](char c) {
    return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '-' || c == '.' || c == '_';
  });
  if (!is_name) return std::nullopt;
  return std::string(text);
}

absl::StatusOr<SeedAddress> ParseSeedAddress(std::string_view word) {
  constexpr std::string_view kForm =
      "is not host:port or host:port@busport (an IPv6 address needs brackets)";
  const size_t at = word.find('@');
  const std::string_view endpoint = word.substr(0, at);
  const size_t colon = endpoint.rfind(':');
  if (colon == std::string_view::npos) return Invalid(word, kForm);
  const std::optional<std::string> host = ParseHost(endpoint.substr(0, colon));
  const std::optional<uint16_t> port = ParsePort(endpoint.substr(colon + 1));
  if (!host.has_value() || !port.has_value()) return Invalid(word, kForm);
  if (at != std::string_view::npos) {
    const std::optional<uint16_t> bus_port = ParsePort(word.substr(at + 1));
    if (!bus_port.has_value()) return Invalid(word, kForm);
    return SeedAddress{*host, *bus_port};
  }
  if (*port + kSeedBusPortOffset > kPortMax) {
    return Invalid(word, "has a port above 55535, so it needs its bus port: host:port@busport");
  }
  return SeedAddress{*host, static_cast<uint16_t>(*port + kSeedBusPortOffset)};
}

}  // namespace slotmesh::node
