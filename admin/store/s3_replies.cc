#include "admin/store/s3_replies.h"

#include <algorithm>

#include "absl/strings/str_replace.h"
#include "admin/http/url.h"
#include "admin/store/visit_xml.h"
#include "slots/base/plain_text.h"
#include "slots/base/strings.h"

namespace slotmesh::backup {
namespace {

constexpr size_t kErrorBodyBytesMax = 64 << 10;
constexpr size_t kCauseBytesMax = 400;

bool IsTransient(int status, std::string_view code) {
  constexpr std::string_view kCodes[] = {
      "BadDigest",        "IDPCommunicationError", "InternalError",      "KMS.ThrottlingException",
      "OperationAborted", "RequestTimeout",        "ServiceUnavailable", "SlowDown",
      "Throttling",       "ThrottlingException"};
  constexpr int kStatuses[] = {408, 429};
  constexpr int kNotImplemented = 501;
  return (status >= 500 && status != kNotImplemented) || std::ranges::contains(kStatuses, status) ||
         std::ranges::contains(kCodes, code);
}

}  // namespace

std::optional<S3Page> ParseListing(std::string_view xml) {
  S3Page page;
  bool is_listing = false;
  bool truncated = false;
  const bool formed = VisitXml(xml, [&](std::string_view path, std::string_view text) {
    if (path == "/ListBucketResult/Contents/Key" ||
        path == "/ListBucketResult/CommonPrefixes/Prefix") {
      page.keys.emplace_back(text);
    }
    if (path == "/ListBucketResult/IsTruncated") truncated = text == "true";
    if (path == "/ListBucketResult/NextContinuationToken") page.next = text;
    if (path == "/ListBucketResult") is_listing = true;
  });
  if (!formed || !is_listing || (truncated && page.next.empty())) return std::nullopt;
  if (!truncated) page.next.clear();
  return page;
}

S3Error ParseError(std::string_view xml) {
  S3Error error;
  const auto take = [&error](std::string_view path, std::string_view text) {
    if (path.ends_with("/Error/Code")) error.code = text;
    if (path.ends_with("/Error/Message")) error.message = text;
    if (path.ends_with("/Error/Region")) error.region = text;
  };
  return xml.size() <= kErrorBodyBytesMax && VisitXml(xml, take) ? error : S3Error();
}

absl::Status StatusOfError(int http_status, const S3Error& error,
                           std::initializer_list<std::string_view> secrets) {
  std::string message = error.message;
  for (const std::string_view secret : secrets) {
    absl::StrReplaceAll({{ToAbsl(secret), "..."}, {admin::UriEncoded(secret), "..."}}, &message);
  }
  const std::string cause = StrCat("HTTP ", http_status, error.code.empty() ? "" : " ", error.code,
                                   message.empty() ? "" : ": ", message);
  return {IsTransient(http_status, error.code) ? absl::StatusCode::kUnavailable
                                               : absl::StatusCode::kFailedPrecondition,
          PrintableText(cause.substr(0, kCauseBytesMax))};
}

}  // namespace slotmesh::backup
