#include "admin/store/sigv4.h"

#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "admin/store/crypto.h"
#include "slots/strings.h"

namespace slotmesh::backup {
namespace {

// Keeps the unreserved characters of RFC 3986, and those in `kept`.
std::string UriEncoded(std::string_view text, std::string_view kept = "") {
  std::string encoded;
  for (const char c : text) {
    const bool plain = absl::ascii_isalnum(c) || c == '-' || c == '.' || c == '_' || c == '~' ||
                       kept.find(c) != std::string_view::npos;
    encoded += plain ? std::string(1, c) : absl::StrFormat("%%%02X", static_cast<uint8_t>(c));
  }
  return encoded;
}

std::string HexSha256(std::string_view text) { return absl::BytesToHexString(Sha256({text})); }

}  // namespace

admin::HttpClient::Request Sign(const S3Request& request, const std::string& host,
                                const std::string& region, const S3Credentials& credentials,
                                absl::Time now) {
  const std::string time = absl::FormatTime("%Y%m%dT%H%M%SZ", now, absl::UTCTimeZone());
  const std::string day = time.substr(0, time.find('T'));
  const std::string body_sum = HexSha256(request.body);
  admin::HttpHeaders headers = {
      {"host", host}, {"x-amz-content-sha256", body_sum}, {"x-amz-date", time}};
  if (!credentials.token.empty()) headers["x-amz-security-token"] = credentials.token;

  std::vector<std::string> parameters;
  parameters.reserve(request.query.size());
  for (const auto& [name, value] : request.query) {
    parameters.push_back(StrCat(UriEncoded(name), "=", UriEncoded(value)));
  }
  const std::string path = UriEncoded(request.path, "/");
  const std::string query = absl::StrJoin(parameters, "&");
  std::string lines;
  std::string names;
  for (const auto& [name, value] : headers) {
    lines += StrCat(name, ":", value, "\n");
    names += StrCat(names.empty() ? "" : ";", name);
  }
  const std::string canonical =
      absl::StrJoin({request.method, path, query, lines, names, body_sum}, "\n");

  const std::string scope = StrCat(day, "/", region, "/s3/aws4_request");
  std::string key = HmacSha256("AWS4" + credentials.secret, day);
  for (const char* const part : {region.c_str(), "s3", "aws4_request"}) key = HmacSha256(key, part);
  const std::string signature =
      HmacSha256(key, StrCat("AWS4-HMAC-SHA256\n", time, "\n", scope, "\n", HexSha256(canonical)));
  headers["authorization"] =
      StrCat("AWS4-HMAC-SHA256 Credential=", credentials.id, "/", scope, ",SignedHeaders=", names,
             ",Signature=", absl::BytesToHexString(signature));
  return {.method = request.method,
          .target = query.empty() ? path : StrCat(path, "?", query),
          .headers = std::move(headers),
          .body = request.body};
}

}  // namespace slotmesh::backup
