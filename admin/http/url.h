// The parts of an http or https URL (RFC 3986). Pure functions, which need no libcurl.
#ifndef SLOTMESH_ADMIN_HTTP_URL_H_
#define SLOTMESH_ADMIN_HTTP_URL_H_

#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace slotmesh::admin {

struct Url {
  // Absent for another scheme, a login or a fragment. A text without a scheme means https.
  static std::optional<Url> Parse(std::string_view text);
  std::string Text() const;

  std::string Host() const;  // Without the port and without brackets.
  bool HasIpAddress() const;
  bool IsLoopback() const;

  bool tls = true;
  std::string authority;   // The value of the Host header.
  std::string path = {};   // Escaped. Empty, or starts with a slash.
  std::string query = {};  // Escaped, without the question mark.

  friend bool operator==(const Url&, const Url&) = default;
};

// Escapes all but the unreserved characters and those in `kept`.
std::string UriEncoded(std::string_view text, std::string_view kept = "");
// Returns "a=1&b=2", escaped and sorted by name, for a query or a form.
std::string EncodedParameters(const std::map<std::string, std::string>& parameters);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_HTTP_URL_H_
