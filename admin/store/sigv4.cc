#include "admin/store/sigv4.h"

#include "absl/strings/escaping.h"
#include "absl/strings/str_join.h"
#include "admin/store/crypto.h"
#include "slots/base/strings.h"

namespace slotmesh::backup {
namespace {

std::string HexSha256(std::string_view text) { return absl::BytesToHexString(Sha256({text})); }

}  // namespace

admin::HttpCall Sign(admin::HttpCall call, const std::string& service, const std::string& region,
                     const S3Credentials& credentials, absl::Time now) {
  const std::string time = absl::FormatTime("%Y%m%dT%H%M%SZ", now, absl::UTCTimeZone());
  const std::string day = time.substr(0, time.find('T'));
  const std::string body_sum = HexSha256(call.body);
  if (call.url.path.empty()) call.url.path = "/";
  call.headers["host"] = call.url.authority;
  call.headers["x-amz-content-sha256"] = body_sum;
  call.headers["x-amz-date"] = time;
  if (!credentials.token.empty()) call.headers["x-amz-security-token"] = credentials.token;

  std::string lines;
  std::string names;
  for (const auto& [name, value] : call.headers) {
    lines += StrCat(name, ":", value, "\n");
    names += StrCat(names.empty() ? "" : ";", name);
  }
  const std::string canonical =
      absl::StrJoin({call.method, call.url.path, call.url.query, lines, names, body_sum}, "\n");

  const std::string scope = StrCat(day, "/", region, "/", service, "/aws4_request");
  std::string key = HmacSha256("AWS4" + credentials.secret, day);
  for (const char* const part : {region.c_str(), service.c_str(), "aws4_request"})
    key = HmacSha256(key, part);
  const std::string signature =
      HmacSha256(key, StrCat("AWS4-HMAC-SHA256\n", time, "\n", scope, "\n", HexSha256(canonical)));
  call.headers["authorization"] =
      StrCat("AWS4-HMAC-SHA256 Credential=", credentials.id, "/", scope, ",SignedHeaders=", names,
             ",Signature=", absl::BytesToHexString(signature));
  return call;
}

}  // namespace slotmesh::backup
