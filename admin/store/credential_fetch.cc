#include "admin/store/credential_fetch.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "admin/store/credential_process.h"
#include "admin/store/s3_replies.h"
#include "admin/store/sigv4.h"
#include "slots/base/strings.h"
#include "slots/base/text_file.h"

namespace slotmesh::backup {
namespace {

constexpr absl::Duration kMetadataRetryPause = absl::Milliseconds(250);
constexpr char kInstanceOrigin[] = "the instance's role";
// IMDS sends the token with a time to live of one hop by default, and a container is the second.
constexpr char kHopLimitAdvice[] =
    "In a container on EC2, raise the instance's hop limit (HttpPutResponseHopLimit) to 2";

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

using Reply = absl::StatusOr<admin::HttpReply>;

Document BodyOf(Reply reply, std::initializer_list<std::string_view> secrets) {
  if (!reply.ok()) return reply.status();
  if (reply->status == 200) return std::move(reply->body);
  return StatusOfError(reply->status, ParseError(reply->body), secrets);
}

// True if the server has answered, and is throttling or failing for now.
bool AsksForRetry(const Reply& reply) {
  return reply.ok() && absl::IsUnavailable(BodyOf(reply, {}).status());
}

// True if IMDSv1 may work after this reply to the request for a token. Source: botocore.
bool SuggestsVersion1(const Reply& reply) {
  constexpr int kStatuses[] = {403, 404, 405};
  return !reply.ok() || std::ranges::contains(kStatuses, reply->status);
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
  Document Call(const admin::HttpCall& call,
                std::initializer_list<std::string_view> secrets) const {
    return BodyOf(send(call), secrets);
  }
  // Repeats a request that gets no reply or a transient error. Returns the last reply.
  Reply SendToImds(const admin::HttpCall& call, int attempts) const;

  const CredentialSource::Sts& sts;
  const admin::HttpSend& send;
  const StoreEnvironment& environment;
};

Reply CredentialFetcher::SendToImds(const admin::HttpCall& call, int attempts) const {
  Reply reply = send(call);
  while (--attempts > 0 && (!reply.ok() || AsksForRetry(reply)) && !environment.cancelled()) {
    environment.sleep(kMetadataRetryPause);
    reply = send(call);
  }
  return reply;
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
  const Reply granted = SendToImds({.method = "PUT",
                                    .url = at("/latest/api/token"),
                                    .headers = {{"x-aws-ec2-metadata-token-ttl-seconds", "300"}},
                                    .timeout = instance.timeout},
                                   instance.attempts);
  const Document token = BodyOf(granted, {});
  if (AsksForRetry(granted)) return ReadDocument(token, CredentialsFromJson, kInstanceOrigin);
  const auto no_role = [&](bool blames_hop_limit) {
    return absl::InvalidArgumentError(
        StrCat(kNoCredentials, " (IMDSv2: ", token.status().message(), ")",
               blames_hop_limit ? StrCat(". ", kHopLimitAdvice) : ""));
  };
  if (!token.ok() && !(instance.allows_v1 && SuggestsVersion1(granted)))
    return no_role(/*blames_hop_limit=*/!granted.ok());

  const std::string secret = token.value_or("");
  admin::HttpCall call{.url = at("/latest/meta-data/iam/security-credentials/")};
  call.timeout = granted.ok() ? std::max(call.timeout, instance.timeout) : instance.timeout;
  if (token.ok()) call.headers["x-aws-ec2-metadata-token"] = secret;
  const Reply listed = SendToImds(call, instance.attempts);
  const Document role = BodyOf(listed, {secret});
  if (!token.ok() && !role.ok() && !AsksForRetry(listed)) {
    // An instance that demands a token answers 401. Other clouds have other services here.
    if (granted.ok() || !listed.ok() || listed->status != 401)
      return no_role(/*blames_hop_limit=*/false);
    return absl::FailedPreconditionError(StrCat(
        kInstanceOrigin, " gave no credentials: IMDSv2 is required, but its token did not arrive (",
        token.status().message(), "). ", kHopLimitAdvice));
  }
  if (role.ok()) call.url.path += admin::UriEncoded(Unquoted(*role), "+=,@");
  return ReadDocument(role.ok() ? BodyOf(SendToImds(call, instance.attempts), {secret}) : role,
                      CredentialsFromJson, kInstanceOrigin);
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
