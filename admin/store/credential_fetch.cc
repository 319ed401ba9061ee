#include "admin/store/credential_fetch.h"

#include <utility>
#include <variant>

#include "admin/store/credential_process.h"
#include "admin/store/s3_replies.h"
#include "admin/store/sigv4.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/base/text_file.h"

namespace slotmesh::backup {
namespace {

// Outside AWS, nobody answers at the address of IMDS.
constexpr absl::Duration kMetadataTimeout = absl::Seconds(2);

using Fetched = absl::StatusOr<S3Credentials>;
using Document = absl::StatusOr<std::string>;

Fetched ReadDocument(const Document& document, Fetched (*parse)(std::string_view),
                     std::string_view origin) {
  Fetched fetched = document.ok() ? parse(*document) : document.status();
  if (fetched.ok()) return fetched;
  const std::string text = StrCat(origin, " gave no credentials: ", fetched.status().message());
  return absl::IsUnavailable(fetched.status()) ? absl::UnavailableError(text)
                                               : absl::FailedPreconditionError(text);
}

Document ReadTokenFile(const std::string& path) {
  const Document line = ReadFirstLine(path);
  if (line.ok()) return Unquoted(*line);
  return absl::FailedPreconditionError(
      StrCat("cannot read the token file ", path, ": ", line.status().message()));
}

// Has one call operator for each kind of source.
struct CredentialFetcher {
  Fetched operator()(const S3Credentials& keys) const { return keys; }
  Fetched operator()(const CredentialSource::Process& process) const {
    return ReadDocument(RunCredentialProcess(process.command, environment), CredentialsFromJson,
                        "the credential_process");
  }
  Fetched operator()(const CredentialSource::WebIdentity& identity) const;
  Fetched operator()(const CredentialSource::Container& container) const;
  Fetched operator()(const CredentialSource::Instance& instance) const;

  // Signs the request if `caller` is complete.
  Fetched CallSts(const char* action, CredentialSource::Role form,
                  const S3Credentials& caller) const;
  Document Call(const admin::HttpCall& call, std::initializer_list<std::string_view> secrets) const;

  const CredentialSource::Sts& sts;
  const admin::HttpSend& send;
  const StoreEnvironment& environment;
};

Document CredentialFetcher::Call(const admin::HttpCall& call,
                                 std::initializer_list<std::string_view> secrets) const {
  ASSIGN_OR_RETURN(admin::HttpReply reply, send(call));
  if (reply.status == 200) return std::move(reply.body);
  return StatusOfError(reply.status, ParseError(reply.body), secrets);
}

Fetched CredentialFetcher::CallSts(const char* action, CredentialSource::Role form,
                                   const S3Credentials& caller) const {
  form["Action"] = action;
  form["Version"] = "2011-06-15";
  const std::string body = admin::EncodedParameters(form);
  admin::HttpCall call{.method = "POST",
                       .url = sts.url,
                       .headers = {{"content-type", "application/x-www-form-urlencoded"}},
                       .body = body,
                       .transport = sts.transport};
  if (caller.complete()) call = Sign(call, "sts", sts.region, caller, environment.now());
  return ReadDocument(Call(call, {caller.id, caller.token, form["WebIdentityToken"]}),
                      CredentialsFromXml,
                      StrCat(action, " of ", form["RoleArn"], " at ", sts.url.authority));
}

Fetched CredentialFetcher::operator()(const CredentialSource::WebIdentity& identity) const {
  const Document token = ReadTokenFile(identity.token_file);
  if (!token.ok()) return token.status();
  CredentialSource::Role form = identity.role;
  form["WebIdentityToken"] = *token;
  return CallSts("AssumeRoleWithWebIdentity", std::move(form), {});
}

Fetched CredentialFetcher::operator()(const CredentialSource::Container& container) const {
  const Document token =
      container.token_file.empty() ? container.token : ReadTokenFile(container.token_file);
  if (!token.ok()) return token.status();
  admin::HttpCall call{.url = container.url};
  if (!token->empty()) call.headers["authorization"] = *token;
  return ReadDocument(Call(call, {*token}), CredentialsFromJson,
                      "the container's agent at " + container.url.authority);
}

Fetched CredentialFetcher::operator()(const CredentialSource::Instance& instance) const {
  const auto at = [&instance](const std::string& path) {
    admin::Url url = instance.url;
    url.path += path;
    return url;
  };
  const Document token = Call({.method = "PUT",
                               .url = at("/latest/api/token"),
                               .headers = {{"x-aws-ec2-metadata-token-ttl-seconds", "300"}},
                               .timeout = kMetadataTimeout},
                              {});
  if (!token.ok()) {
    return absl::InvalidArgumentError(
        StrCat(kNoCredentials, " (IMDSv2: ", token.status().message(), ")"));
  }
  admin::HttpCall call{.url = at("/latest/meta-data/iam/security-credentials/"),
                       .headers = {{"x-aws-ec2-metadata-token", *token}}};
  const Document role = Call(call, {*token});
  if (role.ok()) call.url.path += admin::UriEncoded(Unquoted(*role), "+=,@");
  return ReadDocument(role.ok() ? Call(call, {*token}) : role, CredentialsFromJson,
                      "the instance's role");
}

}  // namespace

absl::StatusOr<S3Credentials> FetchCredentials(const CredentialSource& source,
                                               const admin::HttpSend& send,
                                               const StoreEnvironment& environment) {
  const CredentialFetcher fetcher{source.sts, send, environment};
  Fetched fetched = std::visit(fetcher, source.first);
  for (const CredentialSource::Role& role : source.roles) {
    if (fetched.ok()) fetched = fetcher.CallSts("AssumeRole", role, *fetched);
  }
  return fetched;
}

}  // namespace slotmesh::backup
