#include "admin/store/s3_store.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "admin/http/http_client.h"
#include "admin/store/s3_credentials.h"
#include "admin/store/s3_replies.h"
#include "admin/store/sigv4.h"
#include "admin/view/member_name.h"
#include "admin/view/plain_text.h"
#include "slots/strings.h"

namespace slotmesh::backup {
namespace {

constexpr absl::Duration kS3Timeout = absl::Seconds(15);
constexpr absl::Duration kFirstRetryPause = absl::Milliseconds(200);
constexpr size_t kObjectBytesMax = size_t{5} << 30;  // The limit of one PUT.

struct Bucket {
  std::string url;     // s3://BUCKET
  std::string prefix;  // Empty, or ends with a slash.
  std::string region;
  std::string host;  // The value of the Host header.
  std::string path;  // Of the bucket on that host, without a final slash.
  admin::HttpClient::Options http;
};

std::string FirstSetting(const std::string& given, std::initializer_list<const char*> variables,
                         const StoreEnvironment& environment) {
  std::string value = given;
  for (const char* const variable : variables) {
    if (value.empty()) value = environment.getenv(variable).value_or("");
  }
  return value;
}

absl::Status UseEndpoint(absl::string_view url, Bucket* bucket) {
  bucket->http.tls = !absl::ConsumePrefix(&url, "http://");
  if (bucket->http.tls) absl::ConsumePrefix(&url, "https://");
  absl::ConsumeSuffix(&url, "/");
  const std::string standard_port = bucket->http.tls ? "443" : "80";
  const auto address = admin::SplitAddress(std::string(url));
  if (!address.has_value() || address->host.empty() || url.find_first_of("/@? ") != url.npos) {
    return absl::InvalidArgumentError("the S3 endpoint must have the form https://HOST[:PORT]");
  }
  bucket->host = std::string(url);
  bucket->http.host = address->host;
  bucket->http.port = address->port == 0 ? standard_port : StrCat(address->port);
  return absl::OkStatus();
}

absl::StatusOr<Bucket> FindBucket(const StoreOptions& options,
                                  const StoreEnvironment& environment) {
  const std::vector<std::string> parts = absl::StrSplit(options.target, '/', absl::SkipEmpty());
  const auto fits = [](char c) {
    return absl::ascii_isalnum(c) || c == '.' || c == '-' || c == '_';
  };
  if (parts.size() < 2 || !std::ranges::all_of(parts[1], fits)) {
    return absl::InvalidArgumentError("the target must have the form s3://BUCKET/PREFIX");
  }
  const std::string& name = parts[1];
  Bucket bucket{
      .url = "s3://" + name,
      .region = FirstSetting(options.s3_region, {"AWS_REGION", "AWS_DEFAULT_REGION"}, environment),
      .http = {.ca_file = FirstSetting(options.s3_ca_file, {"AWS_CA_BUNDLE"}, environment),
               .timeout = kS3Timeout,
               .cancelled = environment.cancelled}};
  for (size_t i = 2; i < parts.size(); ++i) bucket.prefix += parts[i] + "/";
  if (bucket.region.empty()) bucket.region = "us-east-1";
  std::string endpoint =
      FirstSetting(options.s3_endpoint, {"AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"}, environment);
  // The wildcard certificate of AWS does not cover a name with dots.
  const bool named_in_host = endpoint.empty() && !absl::StrContains(name, '.');
  if (endpoint.empty()) {
    endpoint = StrCat(named_in_host ? name + "." : "", "s3.", bucket.region, ".amazonaws.com");
  }
  if (!named_in_host) bucket.path = "/" + name;
  if (absl::Status used = UseEndpoint(endpoint, &bucket); !used.ok()) return used;
  return bucket;
}

bool IsTransient(int status, const std::string& code) {
  return (status >= 500 && status != 501) || status == 429 || status == 408 ||
         code == "RequestTimeout" || code == "OperationAborted";
}

class S3Store final : public ObjectStore {
 public:
  S3Store(Bucket bucket, S3Credentials credentials, std::unique_ptr<admin::HttpClient> http,
          StoreEnvironment environment)
      : bucket_(std::move(bucket)),
        credentials_(std::move(credentials)),
        http_(std::move(http)),
        env_(std::move(environment)) {}

  absl::Status Put(const std::string& name, std::string_view bytes) override {
    return Call({.method = "PUT", .path = PathOf(name), .body = bytes}, name).status();
  }
  absl::StatusOr<std::string> Get(const std::string& name) override {
    return Call({.method = "GET", .path = PathOf(name)}, name);
  }
  absl::StatusOr<bool> Has(const std::string& name) override { return Get(name).ok(); }
  absl::StatusOr<std::vector<std::string>> List(const std::string& folder) override;
  absl::Status Delete(const std::string& name) override {
    const absl::Status status = Call({.method = "DELETE", .path = PathOf(name)}, name).status();
    return absl::IsNotFound(status) ? absl::OkStatus() : status;
  }
  std::string Locate(const std::string& name) const override {
    return StrCat(bucket_.url, "/", bucket_.prefix, name);
  }

 private:
  std::string PathOf(const std::string& name) const {
    return StrCat(bucket_.path, "/", bucket_.prefix, name);
  }
  // Returns the body of the reply. Errors are about the object or folder `name`.
  absl::StatusOr<std::string> Call(const S3Request& request, const std::string& name);
  // UNAVAILABLE if another try may succeed. The message is the cause alone.
  absl::StatusOr<std::string> TryOnce(const S3Request& request);

  const Bucket bucket_;
  const S3Credentials credentials_;
  const std::unique_ptr<admin::HttpClient> http_;
  const StoreEnvironment env_;
};

absl::StatusOr<std::string> S3Store::TryOnce(const S3Request& request) {
  admin::HttpClient::Request sent =
      Sign(request, bucket_.host, bucket_.region, credentials_, env_.now());
  if (request.method == "GET" && request.query.empty()) sent.reply_bytes_max = kObjectBytesMax;
  absl::StatusOr<admin::HttpReply> reply = http_->Send(sent);
  if (absl::IsFailedPrecondition(reply.status())) {
    return absl::FailedPreconditionError(
        StrCat("the certificate of ", bucket_.host,
               " is not trusted. Name its authority as the S3 CA file"));
  }
  if (!reply.ok()) {
    return absl::Status(reply.status().code(),
                        StrCat(bucket_.host, ": ", reply.status().message()));
  }
  if (reply->status / 100 == 2) return std::move(reply->body);
  const S3Error error = ParseError(reply->body);
  if (error.code == "NoSuchKey") return absl::NotFoundError("");
  std::string cause = StrCat("HTTP ", reply->status, error.code.empty() ? "" : " ", error.code,
                             error.message.empty() ? "" : ": ", error.message);
  const std::string& region = reply->headers["x-amz-bucket-region"];
  if (!region.empty() && region != bucket_.region) cause += StrCat(" (its region is ", region, ")");
  constexpr size_t kCauseBytesMax = 400;
  // Some services quote the request.
  cause = absl::StrReplaceAll(cause, {{credentials_.id, "..."}, {credentials_.token, "..."}});
  return absl::Status(IsTransient(reply->status, error.code)
                          ? absl::StatusCode::kUnavailable
                          : absl::StatusCode::kFailedPrecondition,
                      admin::PrintableText(cause.substr(0, kCauseBytesMax)));
}

absl::StatusOr<std::string> S3Store::Call(const S3Request& request, const std::string& name) {
  absl::StatusOr<std::string> body = TryOnce(request);
  for (int tries = 1; tries < kS3TriesMax && absl::IsUnavailable(body.status()); ++tries) {
    if (env_.cancelled()) break;
    env_.sleep(kFirstRetryPause * (1 << (tries - 1)));
    body = TryOnce(request);
  }
  if (body.ok()) return body;
  if (absl::IsNotFound(body.status())) return absl::NotFoundError(Locate(name) + " is missing");
  return absl::Status(body.status().code(),
                      StrCat(request.query.empty() ? request.method : "LIST", " ", Locate(name),
                             " failed: ", body.status().message()));
}

absl::StatusOr<std::vector<std::string>> S3Store::List(const std::string& folder) {
  const std::string prefix = StrCat(bucket_.prefix, folder, "/");
  S3Request request{.method = "GET",
                    .path = bucket_.path.empty() ? "/" : bucket_.path,
                    .query = {{"delimiter", "/"}, {"list-type", "2"}, {"prefix", prefix}}};
  std::vector<std::string> names;
  std::set<std::string> tokens;
  while (true) {
    const absl::StatusOr<std::string> xml = Call(request, folder);
    if (absl::IsNotFound(xml.status())) return names;  // Some services have real folders.
    if (!xml.ok()) return xml.status();
    const std::optional<S3Page> page = ParseListing(*xml);
    if (!page.has_value() || !tokens.insert(page->next).second) {
      return absl::FailedPreconditionError(
          StrCat(bucket_.host, " has answered with no valid listing of ", Locate(folder)));
    }
    for (absl::string_view key : page->keys) {
      if (!absl::ConsumePrefix(&key, prefix) || key.empty()) continue;
      names.emplace_back(absl::StripSuffix(key, "/"));
    }
    if (page->next.empty()) return names;
    request.query["continuation-token"] = page->next;
  }
}

}  // namespace

absl::StatusOr<std::unique_ptr<ObjectStore>> OpenS3Store(const StoreOptions& options,
                                                         const StoreEnvironment& environment) {
  absl::StatusOr<Bucket> bucket = FindBucket(options, environment);
  if (!bucket.ok()) return bucket.status();
  auto credentials = FindCredentials(options.s3_credentials_file, environment);
  if (!credentials.ok()) return credentials.status();
  auto http = admin::HttpClient::Make(bucket->http);
  if (!http.ok()) return http.status();
  return std::make_unique<S3Store>(*std::move(bucket), *std::move(credentials), *std::move(http),
                                   environment);
}

}  // namespace slotmesh::backup
