#include "admin/session/node_url.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "admin/session/advice.h"
#include "admin/session/connect.h"
#include "admin/view/member_name.h"
#include "slots/base/host_port.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

constexpr std::string_view kUrlMark = "://";
constexpr uint16_t kUrlDefaultPort = 6379;

bool HasUrl(const std::string* text) { return text->contains(kUrlMark); }

absl::Status MalformedUrl(std::string_view fault) {
  return WithAdvice(absl::InvalidArgumentError(StrCat("a URL has ", fault)),
                    "Write redis://USER:PASSWORD@HOST:PORT, or rediss:// for TLS.\n"
                    "Percent-encode the user and the password, such as %2C for a comma.");
}

absl::StatusOr<std::string> PercentDecoded(std::string_view text) {
  std::string decoded;
  for (size_t mark = 0; (mark = text.find('%')) != text.npos; text.remove_prefix(mark + 3)) {
    const std::string_view digits = text.substr(mark + 1, 2);
    if (std::ranges::count_if(digits, absl::ascii_isxdigit) != 2)
      return MalformedUrl("a % without two hex digits");
    decoded.append(text.substr(0, mark)).append(absl::HexStringToBytes(ToAbsl(digits)));
  }
  return decoded.append(text);
}

// `rest` is what follows a URL's login.
absl::StatusOr<std::string> AddressInUrl(std::string_view rest) {
  const std::string host_port(rest.substr(0, rest.find_first_of("/?#")));
  const std::optional<HostPort> parts = SplitAddress(host_port);
  if (!parts || parts->host.empty()) return MalformedUrl("no valid host or port");
  // Ignoring a database would make a command act on other keys than the user means.
  const std::string_view path = rest.substr(host_port.size());
  if (!path.empty() && path != "/" && path != "/0")
    return MalformedUrl("a database or parameters, which slotmesh does not take");
  return JoinHostPort(parts->host, parts->port == 0 ? kUrlDefaultPort : parts->port);
}

absl::StatusOr<UrlAccess> ReplaceUrl(std::string* url) {
  const std::string scheme = absl::AsciiStrToLower(url->substr(0, url->find(kUrlMark)));
  UrlAccess access{.tls = scheme == "rediss" || scheme == "valkeys"};
  if (!access.tls && scheme != "redis" && scheme != "valkey")
    return MalformedUrl("an unknown scheme");
  std::string_view rest = std::string_view(*url).substr(scheme.size() + kUrlMark.size());
  if (const size_t at = rest.rfind('@'); at != rest.npos) {
    std::string_view login = rest.substr(0, at);
    rest.remove_prefix(at + 1);
    if (const size_t colon = login.find(':'); colon != login.npos) {
      ASSIGN_OR_RETURN(access.user, PercentDecoded(login.substr(0, colon)));
      login.remove_prefix(colon + 1);
    }
    ASSIGN_OR_RETURN(access.password, PercentDecoded(login));
  }
  ASSIGN_OR_RETURN(*url, AddressInUrl(rest));
  return access;
}

// A URL without a login takes that of the others.
absl::Status MergeAccess(const UrlAccess& one, std::optional<UrlAccess>* merged) {
  UrlAccess& all = merged->has_value() ? **merged : merged->emplace(one);
  const auto merge = [](const std::string& part, std::string* known) {
    if (known->empty()) *known = part;
    return part.empty() || part == *known;
  };
  if (one.tls == all.tls && merge(one.user, &all.user) && merge(one.password, &all.password))
    return absl::OkStatus();
  return absl::InvalidArgumentError(
      "the URLs of a cluster's nodes must agree in the login and in TLS");
}

}  // namespace

absl::StatusOr<UrlAccess> ReplaceUrls(const std::vector<std::string*>& names) {
  if (std::ranges::none_of(names, HasUrl)) return UrlAccess();
  std::optional<UrlAccess> merged;
  for (std::string* const list : names) {
    std::vector<std::string> nodes = SplitNodes(*list);
    for (std::string& node : nodes) {
      if (HasUrl(&node)) {
        ASSIGN_OR_RETURN(const UrlAccess access, ReplaceUrl(&node));
        RETURN_IF_ERROR(MergeAccess(access, &merged));
      } else if (node.find('@') != node.npos) {
        return MalformedUrl("a comma or a blank in its login");
      }
    }
    *list = absl::StrJoin(nodes, ",");
  }
  return *std::move(merged);
}

std::string WithoutUrlLogins(const std::string& message) {
  std::vector<std::string> words = absl::StrSplit(message, ' ');
  for (std::string& word : words) {
    const size_t mark = word.find(kUrlMark);
    const size_t at = word.rfind('@');
    if (at == word.npos || at < mark) continue;
    const std::string scheme = absl::AsciiStrToLower(word.substr(0, mark));
    if (absl::StrContains(scheme, "redis") || absl::StrContains(scheme, "valkey"))
      word.replace(mark, at - mark, "://...");
  }
  return absl::StrJoin(words, " ");
}

}  // namespace slotmesh::admin
