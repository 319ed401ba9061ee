#include "admin/http/url.h"

#include <arpa/inet.h>

#include <algorithm>
#include <cstdint>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

bool IsUnreserved(char c) {
  return absl::ascii_isalnum(c) || c == '-' || c == '.' || c == '_' || c == '~';
}

bool IsAddressOf(int family, const std::string& host) {
  in6_addr unused{};
  return inet_pton(family, host.c_str(), &unused) == 1;
}

bool HasValidAuthority(const Url& url) {
  const std::string host = url.Host();
  const bool ipv6 = IsAddressOf(AF_INET6, host);
  if (host.empty() || !(ipv6 || std::ranges::all_of(host, IsUnreserved))) return false;
  const std::string written = ipv6 ? StrCat("[", host, "]") : host;
  if (!url.authority.starts_with(written + ":")) return url.authority == written;
  uint32_t port = 0;
  return absl::SimpleAtoi(url.authority.substr(written.size() + 1), &port) && port <= UINT16_MAX;
}

}  // namespace

std::optional<Url> Url::Parse(std::string_view text) {
  if (!std::ranges::all_of(text, [](char c) { return absl::ascii_isgraph(c) && c != '#'; }))
    return std::nullopt;
  Url url;
  if (const size_t mark = text.find('?'); mark != text.npos) {
    url.query = text.substr(mark + 1);
    text = text.substr(0, mark);
  }
  constexpr std::string_view kSchemeEnd = "://";
  if (const size_t end = text.find(kSchemeEnd); end != text.npos) {
    url.tls = EqualsIgnoreCase(text.substr(0, end), "https");
    if (!url.tls && !EqualsIgnoreCase(text.substr(0, end), "http")) return std::nullopt;
    text.remove_prefix(end + kSchemeEnd.size());
  }
  url.authority = text.substr(0, text.find('/'));
  url.path = text.substr(url.authority.size());
  return HasValidAuthority(url) ? std::optional(url) : std::nullopt;
}

std::string Url::Text() const {
  return StrCat(tls ? "https://" : "http://", authority, path, query.empty() ? "" : "?", query);
}

std::string Url::Host() const {
  return authority.starts_with('[') ? authority.substr(1, authority.find(']') - 1)
                                    : authority.substr(0, authority.find(':'));
}

bool Url::HasIpAddress() const {
  return IsAddressOf(AF_INET, Host()) || IsAddressOf(AF_INET6, Host());
}

bool Url::IsLoopback() const {
  const std::string host = Host();
  return host == "localhost" || host == "::1" || (HasIpAddress() && host.starts_with("127."));
}

std::string UriEncoded(std::string_view text, std::string_view kept) {
  std::string encoded;
  for (const char c : text) {
    const bool plain = IsUnreserved(c) || kept.contains(c);
    encoded += plain ? std::string(1, c) : absl::StrFormat("%%%02X", static_cast<uint8_t>(c));
  }
  return encoded;
}

std::string EncodedParameters(const std::map<std::string, std::string>& parameters) {
  std::string encoded;
  for (const auto& [name, value] : parameters) {
    encoded += StrCat(encoded.empty() ? "" : "&", UriEncoded(name), "=", UriEncoded(value));
  }
  return encoded;
}

}  // namespace slotmesh::admin
