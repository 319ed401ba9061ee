#include "admin/store/s3_store.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/strip.h"
#include "admin/store/crypto.h"
#include "admin/store/s3_client.h"
#include "admin/store/s3_replies.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::backup {
namespace {

class S3Store final : public ObjectStore {
 public:
  explicit S3Store(S3Client client) : client_(std::move(client)) {}

  absl::Status Put(const std::string& name, std::string_view bytes) override;
  absl::StatusOr<std::string> Get(const std::string& name) override {
    return Call({.key = KeyOf(name)}, name);
  }
  absl::StatusOr<bool> Has(const std::string& name) override;
  absl::StatusOr<std::vector<std::string>> List(const std::string& folder) override;
  absl::Status Delete(const std::string& name) override;
  std::string Locate(const std::string& name) const override {
    return StrCat("s3://", client_.bucket().name, "/", KeyOf(name));
  }

 private:
  std::string KeyOf(const std::string& name) const { return client_.bucket().prefix + name; }
  // Errors are about the object or folder `name`.
  absl::StatusOr<std::string> Call(const S3Request& request, const std::string& name);
  // Some stores deny the GET of a missing key, as Ceph does if s3:ListBucket has a condition on the
  // prefix. Returns NOT_FOUND if the listing lacks the key, and else an error with `denial`.
  absl::Status ExplainDenial(const std::string& key, const absl::Status& denial);

  S3Client client_;
};

absl::Status S3Store::ExplainDenial(const std::string& key, const absl::Status& denial) {
  const absl::StatusOr<std::string> xml =
      client_.Call({.query = admin::EncodedParameters(
                        {{"delimiter", "/"}, {"list-type", "2"}, {"prefix", key}})});
  if (absl::IsUnavailable(xml.status())) return xml.status();
  if (absl::IsPermissionDenied(xml.status())) {
    return absl::PermissionDeniedError(StrCat(
        absl::StripSuffix(denial.message(), "."),
        ". The listing is denied too, and S3 needs s3:ListBucket to report a missing object"));
  }
  // Only a complete listing proves the absence.
  const std::optional<S3Page> page = xml.ok() ? ParseListing(*xml) : std::nullopt;
  if (!page.has_value() || !page->next.empty() || std::ranges::contains(page->keys, key))
    return denial;
  return absl::NotFoundError("no such key");
}

absl::StatusOr<std::string> S3Store::Call(const S3Request& request, const std::string& name) {
  absl::StatusOr<std::string> body = client_.Call(request);
  if (body.ok()) return body;
  if (absl::IsPermissionDenied(body.status()) && request.method == "GET" && !request.key.empty())
    body = ExplainDenial(request.key, body.status());
  if (absl::IsNotFound(body.status())) return absl::NotFoundError(Locate(name) + " is missing");
  // The tool takes PERMISSION_DENIED for a node's refusal.
  const bool denied = absl::IsPermissionDenied(body.status());
  return absl::Status(denied ? absl::StatusCode::kFailedPrecondition : body.status().code(),
                      StrCat(request.query.empty() ? request.method : "LIST", " ", Locate(name),
                             " failed: ", body.status().message()));
}

absl::Status S3Store::Put(const std::string& name, std::string_view bytes) {
  S3Request request{
      .method = "PUT", .key = KeyOf(name), .headers = client_.bucket().encryption, .body = bytes};
  // Object Lock demands one of these headers. Not all services know the second.
  if (const std::optional<std::string> md5 = Md5(bytes)) {
    request.headers["content-md5"] = absl::Base64Escape(*md5);
  } else {
    request.headers["x-amz-checksum-sha256"] = absl::Base64Escape(Sha256({bytes}));
  }
  return Call(request, name).status();
}

// The 404 of a HEAD has no body, so it could also mean a missing bucket or a failing gateway.
absl::StatusOr<bool> S3Store::Has(const std::string& name) {
  absl::Status status =
      Call({.key = KeyOf(name), .headers = {{"range", "bytes=0-0"}}}, name).status();
  if (absl::IsNotFound(status)) return false;
  const bool empty_or_archived = absl::IsOutOfRange(status) || absl::IsDataLoss(status);
  if (status.ok() || empty_or_archived) return true;
  return status;
}

absl::StatusOr<std::vector<std::string>> S3Store::List(const std::string& folder) {
  const std::string prefix = KeyOf(folder.empty() ? "" : folder + "/");
  std::map<std::string, std::string> query = {
      {"delimiter", "/"}, {"list-type", "2"}, {"prefix", prefix}};
  std::vector<std::string> names;
  std::set<std::string> tokens;
  while (true) {
    const auto xml = Call({.query = admin::EncodedParameters(query)}, folder);
    const bool missing = absl::IsNotFound(xml.status());  // Some services have real folders.
    if (missing && tokens.empty()) return names;
    if (!missing && !xml.ok()) return xml.status();
    const std::optional<S3Page> page = missing ? std::nullopt : ParseListing(*xml);
    if (!page.has_value() || !tokens.insert(page->next).second) {
      return absl::FailedPreconditionError(StrCat(client_.bucket().url.authority,
                                                  " has answered with no valid listing of ",
                                                  Locate(folder)));
    }
    for (absl::string_view key : page->keys) {
      if (!absl::ConsumePrefix(&key, prefix) || key.empty()) continue;
      names.emplace_back(absl::StripSuffix(key, "/"));
    }
    if (page->next.empty()) return names;
    query["continuation-token"] = page->next;
  }
}

// The clean-up after a failed backup must not wait for minutes again.
absl::Status S3Store::Delete(const std::string& name) {
  const absl::Status status =
      Call({.method = "DELETE", .key = KeyOf(name), .brief = true}, name).status();
  return absl::IsNotFound(status) ? absl::OkStatus() : status;
}

}  // namespace

absl::StatusOr<std::unique_ptr<ObjectStore>> OpenS3Store(const AwsSettings& settings,
                                                         CredentialCache& cache,
                                                         const admin::HttpSend& send,
                                                         const StoreEnvironment& environment) {
  ASSIGN_OR_RETURN(const S3Bucket bucket, FindBucket(settings, settings.Region()));
  ASSIGN_OR_RETURN(const CredentialSource source, ChooseCredentialSource(settings));
  return std::make_unique<S3Store>(S3Client(settings, bucket, source, cache, send, environment));
}

}  // namespace slotmesh::backup
