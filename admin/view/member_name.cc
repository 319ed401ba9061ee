#include "admin/view/member_name.h"

#include <arpa/inet.h>

#include <algorithm>
#include <array>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace slotmesh::admin {
namespace {

constexpr size_t kIdPrefixMin = 4;

std::optional<uint16_t> ParsePort(const std::string& text) {
  uint32_t number = 0;
  if (!absl::SimpleAtoi(text, &number) || number == 0 || number > 65535) return std::nullopt;
  return static_cast<uint16_t>(number);
}

std::optional<std::array<char, 16>> ParseIpv6(const std::string& text) {
  std::array<char, 16> bytes{};
  if (inet_pton(AF_INET6, text.c_str(), bytes.data()) != 1) return std::nullopt;
  return bytes;
}

bool IsOnHost(const MemberNames& member, const std::string& host) {
  if (absl::EqualsIgnoreCase(host, member.ip) || absl::EqualsIgnoreCase(host, member.hostname)) {
    return true;
  }
  if (absl::EqualsIgnoreCase(host, "localhost")) {
    return member.ip == "127.0.0.1" || member.ip == "::1";
  }
  const auto ipv6 = ParseIpv6(host);  // One IPv6 address has many spellings.
  return ipv6.has_value() && ipv6 == ParseIpv6(member.ip);
}

bool IsAt(const MemberNames& member, const HostPort& address) {
  const bool has_port = address.port == member.port || address.port == member.tls_port;
  return (address.port == 0 || has_port) &&
         (address.host.empty() || IsOnHost(member, address.host));
}

template <typename Predicate>
std::vector<size_t> Matching(const std::vector<MemberNames>& members, Predicate matches) {
  std::vector<size_t> found;
  for (size_t i = 0; i < members.size(); ++i) {
    if (matches(members[i])) found.push_back(i);
  }
  return found;
}

absl::Status Ambiguous(const std::vector<MemberNames>& members, const std::vector<size_t>& found,
                       const std::string& name) {
  std::vector<std::string> choices;
  for (const size_t index : found) {
    const MemberNames& member = members[index];
    choices.push_back(absl::StrCat(member.id, " (", member.ip, " port ",
                                   member.port != 0 ? member.port : member.tls_port, ")"));
  }
  return absl::InvalidArgumentError(absl::StrCat(
      name, " fits several members: ", absl::StrJoin(choices, ", "), ". Name one by its id"));
}

}  // namespace

std::optional<HostPort> SplitAddress(const std::string& text) {
  if (const auto port = ParsePort(text)) return HostPort{.port = *port};
  if (ParseIpv6(text)) return HostPort{.host = text};
  HostPort parts{.host = text};
  if (const size_t colon = text.rfind(':'); colon != std::string::npos && text.back() != ']') {
    const auto port = ParsePort(text.substr(colon + 1));
    if (!port) return std::nullopt;
    parts = {.host = text.substr(0, colon), .port = *port};
  }
  if (parts.host.size() > 2 && parts.host.front() == '[' && parts.host.back() == ']') {
    parts.host = parts.host.substr(1, parts.host.size() - 2);
    return parts;
  }
  const bool plain = !parts.host.empty() && parts.host.find_first_of(":[]") == std::string::npos;
  return plain ? std::optional(parts) : std::nullopt;
}

absl::StatusOr<size_t> FindNamed(const std::vector<MemberNames>& members, const std::string& name,
                                 const ResolveHost& resolve) {
  const std::optional<HostPort> address = SplitAddress(name);
  std::vector<size_t> found = Matching(members, [&](const MemberNames& member) {
    return !name.empty() && (member.id == name || member.shard == name);
  });
  if (found.empty()) {
    found = Matching(members, [&](const MemberNames& member) {
      return (name.size() >= kIdPrefixMin && absl::StartsWithIgnoreCase(member.id, name)) ||
             (address && IsAt(member, *address));
    });
  }
  // The resolver would read a mistyped id such as "123456" as an IPv4 address.
  const bool may_be_id = name.size() >= kIdPrefixMin &&
                         name.find_first_not_of("0123456789abcdef") == std::string::npos;
  if (found.empty() && resolve != nullptr && address && !address->host.empty() && !may_be_id) {
    const std::vector<std::string> ips = resolve(address->host);
    found = Matching(members, [&](const MemberNames& member) {
      return std::any_of(ips.begin(), ips.end(), [&](const std::string& ip) {
        return IsAt(member, {.host = ip, .port = address->port});
      });
    });
  }
  if (found.size() == 1) return found.front();
  if (!found.empty()) return Ambiguous(members, found, name);
  return absl::NotFoundError(absl::StrCat(
      "no member is called ", name,
      " (give HOST:PORT, a port, a host, an id or the start of an id; see: slotmesh nodes)"));
}

}  // namespace slotmesh::admin
