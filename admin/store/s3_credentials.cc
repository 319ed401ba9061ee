#include "admin/store/s3_credentials.h"

#include <map>
#include <nlohmann/json.hpp>
#include <utility>

#include "absl/strings/ascii.h"
#include "admin/store/visit_xml.h"
#include "slots/base/strings.h"

namespace slotmesh::backup {
namespace {

using CredentialFields = std::map<std::string, std::string>;

absl::StatusOr<S3Credentials> CredentialsFromFields(CredentialFields fields) {
  S3Credentials found{fields["AccessKeyId"], fields["SecretAccessKey"], fields["SessionToken"]};
  if (found.token.empty()) found.token = fields["Token"];
  if (!found.complete())
    return absl::FailedPreconditionError("the reply lacks AccessKeyId or SecretAccessKey");
  const std::string& expiry = fields["Expiration"];
  if (!expiry.empty() && !absl::ParseTime(absl::RFC3339_full, expiry, &found.expiry, nullptr))
    return absl::FailedPreconditionError("the reply's Expiration is no time of RFC 3339");
  return found;
}

}  // namespace

absl::StatusOr<S3Credentials> CredentialsFromJson(std::string_view json) {
  const auto object = nlohmann::json::parse(json, nullptr, /*allow_exceptions=*/false);
  if (!object.is_object()) return absl::FailedPreconditionError("the reply is no JSON object");
  if (const auto version = object.find("Version"); version != object.end() && *version != 1)
    return absl::FailedPreconditionError("the reply's Version is not 1");
  CredentialFields fields;
  for (const auto& item : object.items()) {
    if (item.value().is_string()) fields[item.key()] = item.value().get<std::string>();
  }
  return CredentialsFromFields(std::move(fields));
}

absl::StatusOr<S3Credentials> CredentialsFromXml(std::string_view xml) {
  CredentialFields fields;
  const bool formed = VisitXml(xml, [&fields](std::string_view path, std::string_view text) {
    const size_t slash = path.rfind('/');
    if (!path.substr(0, slash).ends_with("/Credentials")) return;
    fields[std::string(path.substr(slash + 1))] = ToStd(absl::StripAsciiWhitespace(ToAbsl(text)));
  });
  if (!formed) return absl::FailedPreconditionError("the reply is no XML document");
  return CredentialsFromFields(std::move(fields));
}

}  // namespace slotmesh::backup
