#include "admin/store/s3_client.h"

#include <algorithm>
#include <cstdint>
#include <optional>

#include "admin/store/credential_fetch.h"
#include "admin/store/crypto.h"
#include "admin/store/sigv4.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::backup {
namespace {

constexpr absl::Duration kS3PauseMin = absl::Milliseconds(200);
constexpr absl::Duration kS3PauseMax = absl::Seconds(3);
constexpr size_t kObjectBytesMax = size_t{5} << 30;  // The limit of one PUT.

// Between half and all of `pause`, so that throttled nodes do not retry in step.
absl::Duration WithJitter(absl::Duration pause) {
  return pause / 2 + pause / 2 * static_cast<uint8_t>(RandomBytes(1)[0]) / UINT8_MAX;
}

std::string HeaderOf(const admin::HttpReply& reply, const std::string& name) {
  const auto found = reply.headers.find(name);
  return found == reply.headers.end() ? "" : found->second;
}

absl::StatusOr<admin::Url> RedirectedUrl(const admin::Url& from, std::string location) {
  if (location.starts_with('/'))
    location.insert(0, admin::Url{.tls = from.tls, .authority = from.authority}.Text());
  std::optional<admin::Url> url = admin::Url::Parse(location);
  if (!url.has_value() || !absl::StrContains(location, "://"))
    return absl::FailedPreconditionError(from.authority + " redirects to no valid URL");
  if (from.tls && !url->tls)
    return absl::FailedPreconditionError(from.authority + " redirects from https to http");
  url->query = from.query;  // The signature needs the canonical form.
  return *url;
}

// UNAUTHENTICATED if new credentials may help.
absl::Status StatusOfRefusal(int status, const S3Error& error, const S3Credentials& credentials) {
  // A bare 404 may come from a gateway whose server is down.
  if (status == 404 && error.code == "NoSuchKey") return absl::NotFoundError("no such key");
  if (status == 403 && error.code == "InvalidObjectState") {
    return absl::DataLossError(
        "the object is archived, as in Glacier (InvalidObjectState). Restore it in S3 first");
  }
  absl::Status refusal = StatusOfError(status, error, {credentials.id, credentials.token});
  if (status == 416) return absl::OutOfRangeError(refusal.message());
  if (status == 403 && error.code == "AccessDenied")
    return absl::PermissionDeniedError(refusal.message());
  constexpr std::string_view kStale[] = {"ExpiredToken", "InvalidAccessKeyId", "InvalidToken",
                                         "SignatureDoesNotMatch", "TokenRefreshRequired"};
  if (!std::ranges::contains(kStale, error.code)) return refusal;
  return absl::UnauthenticatedError(refusal.message());
}

}  // namespace

admin::Url S3Client::UrlOf(const S3Request& request) const {
  admin::Url url = bucket_.url;
  if (!request.key.empty()) url.path += "/" + admin::UriEncoded(request.key, "/");
  url.query = request.query;
  return url;
}

absl::StatusOr<admin::HttpReply> S3Client::Send(const S3Request& request, const admin::Url& url,
                                                const S3Credentials& credentials) {
  admin::HttpCall call{.method = request.method,
                       .url = url,
                       .headers = request.headers,
                       .body = request.body,
                       .transport = settings_.S3Transport(url)};
  if (request.method == "GET" && !request.key.empty()) call.reply_bytes_max = kObjectBytesMax;
  absl::StatusOr<admin::HttpReply> reply =
      send_(Sign(std::move(call), "s3", bucket_.region, credentials, env_.now()));
  if (reply.ok()) {
    answered_ = true;
    return reply;
  }
  const std::string cause = StrCat(url.authority, ": ", reply.status().message());
  if (!absl::IsUnauthenticated(reply.status())) return absl::Status(reply.status().code(), cause);
  return absl::FailedPreconditionError(
      cause + ". Name its CA as the S3 CA file, or install the system's CA certificates");
}

bool S3Client::AdoptRegion(const admin::HttpReply& reply, const S3Error& error) {
  if (reply.status / 100 != 3 && reply.status != 400) return false;
  const std::string region =
      error.region.empty() ? HeaderOf(reply, "x-amz-bucket-region") : error.region;
  if (region.empty() || region == bucket_.region) return false;
  const absl::StatusOr<S3Bucket> moved = FindBucket(settings_, region);
  if (moved.ok()) bucket_ = *moved;
  return moved.ok();
}

absl::StatusOr<std::string> S3Client::TryWith(const S3Request& request,
                                              const S3Credentials& credentials) {
  absl::StatusOr<admin::Url> url = UrlOf(request);
  for (int redirects = 0; redirects <= kS3RedirectsMax; ++redirects) {
    absl::StatusOr<admin::HttpReply> reply =
        url.ok() ? Send(request, *url, credentials) : url.status();
    if (!reply.ok()) return reply.status();
    // A server may fail after it has sent the status 200. No object of a repository is XML.
    const S3Error error = ParseError(reply->body);
    if (reply->status / 100 == 2 && error.code.empty()) return std::move(reply->body);
    if (AdoptRegion(*reply, error)) {
      url = UrlOf(request);
    } else if (reply->status == 307 || reply->status == 308) {
      url = RedirectedUrl(*url, HeaderOf(*reply, "location"));
    } else {
      return StatusOfRefusal(reply->status, error, credentials);
    }
  }
  return absl::FailedPreconditionError(bucket_.url.authority + " redirects too often");
}

absl::StatusOr<S3Credentials> S3Client::Credentials() {
  return cache_.Get(source_, env_, [this] { return FetchCredentials(source_, send_, env_); });
}

absl::StatusOr<std::string> S3Client::TryOnce(const S3Request& request) {
  ASSIGN_OR_RETURN(const S3Credentials credentials, Credentials());
  absl::StatusOr<std::string> body = TryWith(request, credentials);
  if (!absl::IsUnauthenticated(body.status())) return body;
  cache_.Reject(source_);
  ASSIGN_OR_RETURN(const S3Credentials next, Credentials());
  return next == credentials ? absl::FailedPreconditionError(body.status().message())
                             : absl::UnavailableError(body.status().message());
}

absl::StatusOr<std::string> S3Client::Call(const S3Request& request) {
  const absl::Time begin = env_.now();
  absl::Duration slept;  // Bounds the retries even if the clock steps back.
  for (absl::Duration pause = kS3PauseMin;; pause = std::min(2 * pause, kS3PauseMax)) {
    absl::StatusOr<std::string> body = TryOnce(request);
    if (!absl::IsUnavailable(body.status()) || env_.cancelled()) return body;
    const absl::Duration waited = std::max(slept, env_.now() - begin);
    const bool may_last = answered_ && !request.brief && env_.keeps_trying != nullptr;
    if (waited >= kS3Patience && !(may_last && env_.keeps_trying(body.status(), waited)))
      return body;
    const absl::Duration sleep = WithJitter(pause);
    env_.sleep(sleep);
    slept += sleep;
  }
}

}  // namespace slotmesh::backup
