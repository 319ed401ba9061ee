#include "admin/store/credential_source.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/numbers.h"
#include "slots/base/plain_text.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/base/text_file.h"

namespace slotmesh::backup {
namespace {

// NOT_FOUND means that a source is not set up, so that the next one applies.
using SourceOrError = absl::StatusOr<CredentialSource>;

absl::Status NotSetUp() { return absl::NotFoundError(""); }

absl::Status ProfileError(const std::string& name, std::string_view fault) {
  return absl::InvalidArgumentError(StrCat("the AWS profile '", PrintableText(name), "' ", fault));
}

const char* MissingKey(const S3Credentials& keys) {
  return keys.id.empty() ? "aws_access_key_id" : "aws_secret_access_key";
}

CredentialSource::Role NamedRole(const std::string& arn, const std::string& session) {
  return {{"RoleArn", arn}, {"RoleSessionName", session.empty() ? "slotmesh" : session}};
}

CredentialSource::Role RoleOfProfile(const AwsSection& profile) {
  auto role = NamedRole(profile.Get("role_arn"), profile.Get("role_session_name"));
  role["DurationSeconds"] = profile.Get("duration_seconds");
  role["ExternalId"] = profile.Get("external_id");
  std::erase_if(role, [](const auto& parameter) { return parameter.second.empty(); });
  return role;
}

SourceOrError FromNamedFile(const AwsSettings& settings) {
  const std::string& path = settings.options().s3_credentials_file;
  if (path.empty()) return NotSetUp();
  const absl::StatusOr<std::string> text = ReadSmallFile(path);
  const S3Credentials keys =
      AwsFile::Parse(text.value_or(""), AwsFile::Kind::kCredentials).KeysOf(settings.ProfileName());
  if (keys.complete()) return CredentialSource{keys};
  const std::string cause =
      text.ok() ? StrCat("it has no ", MissingKey(keys), " for the profile '",
                         PrintableText(settings.ProfileName()),
                         "'. A role or a credential_process belongs in the config file of AWS")
                : std::string(text.status().message());
  return absl::InvalidArgumentError(StrCat("cannot use the credentials file ", path, ": ", cause));
}

SourceOrError FromKeyVariables(const AwsSettings& settings) {
  const S3Credentials keys{settings.Variable("AWS_ACCESS_KEY_ID"),
                           settings.Variable("AWS_SECRET_ACCESS_KEY"),
                           settings.Variable("AWS_SESSION_TOKEN")};
  // The AWS CLI also ignores a secret without an id.
  if (keys.id.empty()) return NotSetUp();
  if (keys.secret.empty())
    return absl::InvalidArgumentError("AWS_ACCESS_KEY_ID is set without AWS_SECRET_ACCESS_KEY");
  return CredentialSource{keys};
}

SourceOrError FromWebIdentityVariables(const AwsSettings& settings) {
  const std::string file = settings.Variable("AWS_WEB_IDENTITY_TOKEN_FILE");
  if (file.empty()) return NotSetUp();
  const std::string arn = settings.Setting("AWS_ROLE_ARN", "role_arn");
  if (arn.empty())
    return absl::InvalidArgumentError("AWS_WEB_IDENTITY_TOKEN_FILE is set without AWS_ROLE_ARN");
  return CredentialSource{CredentialSource::WebIdentity{
      file, NamedRole(arn, settings.Setting("AWS_ROLE_SESSION_NAME", "role_session_name"))}};
}

SourceOrError FromContainer(const AwsSettings& settings) {
  constexpr std::string_view kEcsAgent = "169.254.170.2";
  constexpr std::string_view kAgents[] = {kEcsAgent, "169.254.170.23", "fd00:ec2::23"};
  const std::string relative = settings.Variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI");
  const std::string full = relative.empty()
                               ? settings.Variable("AWS_CONTAINER_CREDENTIALS_FULL_URI")
                               : StrCat("http://", kEcsAgent, relative);
  if (full.empty()) return NotSetUp();
  const std::optional<admin::Url> url = admin::Url::Parse(full);
  if (!url || !(url->tls || url->IsLoopback() || std::ranges::contains(kAgents, url->Host()))) {
    return absl::InvalidArgumentError(
        "the URI of the container's credentials must use https, loopback, or the agent of ECS or "
        "EKS");
  }
  return CredentialSource{
      CredentialSource::Container{*url, settings.Variable("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"),
                                  settings.Variable("AWS_CONTAINER_AUTHORIZATION_TOKEN")}};
}

SourceOrError FromInstance(const AwsSettings& settings) {
  if (EqualsIgnoreCase(settings.Variable("AWS_EC2_METADATA_DISABLED"), "true")) return NotSetUp();
  std::string endpoint =
      settings.Setting("AWS_EC2_METADATA_SERVICE_ENDPOINT", "ec2_metadata_service_endpoint");
  const std::string mode = settings.Setting("AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE",
                                            "ec2_metadata_service_endpoint_mode");
  const bool ipv6 = mode.empty() ? settings.IsEnabled("AWS_IMDS_USE_IPV6", "imds_use_ipv6")
                                 : EqualsIgnoreCase(mode, "IPv6");
  if (endpoint.empty()) endpoint = ipv6 ? "http://[fd00:ec2::254]" : "http://169.254.169.254";
  ASSIGN_OR_RETURN(const admin::Url url, ServiceUrl("imds", endpoint, ""));
  CredentialSource::Instance instance{
      .url = url,
      .allows_v1 = !settings.IsEnabled("AWS_EC2_METADATA_V1_DISABLED", "ec2_metadata_v1_disabled")};
  // These two only tune the requests, so a value that is no whole number keeps the default.
  int number = 0;
  if (absl::SimpleAtoi(
          settings.Setting("AWS_METADATA_SERVICE_NUM_ATTEMPTS", "metadata_service_num_attempts"),
          &number))
    instance.attempts = std::clamp(number, 1, kMetadataAttemptsMax);
  if (absl::SimpleAtoi(settings.Setting("AWS_METADATA_SERVICE_TIMEOUT", "metadata_service_timeout"),
                       &number))
    instance.timeout = absl::Seconds(std::clamp(number, 1, kMetadataSecondsMax));
  return CredentialSource{instance};
}

bool AssumesRole(const AwsSection& profile) {
  return !profile.Get("role_arn").empty() && profile.Get("web_identity_token_file").empty();
}

// The sources of a profile that need no other credentials.
SourceOrError FromOwnProperties(const std::string& name, const AwsSection& profile) {
  if (const std::string file = profile.Get("web_identity_token_file"); !file.empty()) {
    if (profile.Get("role_arn").empty()) return ProfileError(name, "has no role_arn");
    return CredentialSource{CredentialSource::WebIdentity{file, RoleOfProfile(profile)}};
  }
  if (const std::string command = profile.Get("credential_process"); !command.empty())
    return CredentialSource{CredentialSource::Process{command}};
  const S3Credentials keys = profile.Keys();
  if (keys.complete()) return CredentialSource{keys};
  if (!keys.id.empty() || !keys.secret.empty())
    return ProfileError(name, StrCat("has no ", MissingKey(keys)));
  return NotSetUp();
}

// `depth` counts the roles that lead to this profile.
SourceOrError FromProfile(const AwsSettings& settings, const std::string& name, size_t depth);

// The credentials with which the profile assumes its role.
SourceOrError SourceOfRole(const AwsSettings& settings, const std::string& name,
                           const AwsSection& profile, size_t depth) {
  const std::string other = profile.Get("source_profile");
  const std::string kind = profile.Get("credential_source");
  if (other.empty() == kind.empty())
    return ProfileError(name, "needs either source_profile or credential_source");
  if (depth == kChainedRolesMax) return ProfileError(name, "is in a loop of source profiles");
  if (!other.empty()) return FromProfile(settings, other, depth + 1);
  if (EqualsIgnoreCase(kind, "Environment")) return FromKeyVariables(settings);
  if (EqualsIgnoreCase(kind, "EcsContainer")) return FromContainer(settings);
  if (EqualsIgnoreCase(kind, "Ec2InstanceMetadata")) return FromInstance(settings);
  return ProfileError(name, "has an unknown credential_source");
}

SourceOrError FromProfile(const AwsSettings& settings, const std::string& name, size_t depth) {
  const std::optional<AwsSection> profile = settings.Profile(name);
  if (!profile) return name == kDefaultProfile ? NotSetUp() : ProfileError(name, "does not exist");
  SourceOrError own = FromOwnProperties(name, *profile);
  // A source profile's keys precede its role, so a profile can be its own source.
  const bool assumes = AssumesRole(*profile) && (depth == 0 || !profile->Keys().complete());
  if (!assumes && !absl::IsNotFound(own.status())) return own;
  for (const char* const login : {"mfa_serial", "sso_session", "sso_start_url", "login_session"}) {
    if (profile->Get(login).empty()) continue;
    if (own.ok()) return own;  // Some tools store the keys of a login in its profile.
    return ProfileError(name, StrCat("has ", login,
                                     ", which needs the AWS CLI. Use another profile whose "
                                     "credential_process is aws configure export-credentials"));
  }
  if (!assumes) return NotSetUp();
  SourceOrError source = SourceOfRole(settings, name, *profile, depth);
  if (absl::IsNotFound(source.status()))
    return ProfileError(name, "names a source without credentials");
  if (source.ok()) source->roles.push_back(RoleOfProfile(*profile));
  return source;
}

SourceOrError FromVariables(const AwsSettings& settings) {
  if (!settings.options().s3_profile.empty()) return NotSetUp();
  SourceOrError keys = FromKeyVariables(settings);
  const bool role_precedes =
      AssumesRole(settings.Profile(settings.ProfileName()).value_or(AwsSection()));
  return !absl::IsNotFound(keys.status()) || role_precedes ? keys
                                                           : FromWebIdentityVariables(settings);
}

SourceOrError FromChosenProfile(const AwsSettings& settings) {
  SourceOrError source = FromProfile(settings, settings.ProfileName(), 0);
  return source.ok() || settings.readable().ok() ? source : settings.readable();
}

SourceOrError WithSts(CredentialSource source, const AwsSettings& settings) {
  if (source.roles.empty() && !std::holds_alternative<CredentialSource::WebIdentity>(source.first))
    return source;
  const std::string region = settings.Region().empty() ? kDefaultRegion : settings.Region();
  ASSIGN_OR_RETURN(const admin::Url url,
                   ServiceUrl("sts", settings.StsEndpoint(), region, settings.VariantOf("sts")));
  source.sts = {url, region, settings.StsTransport(url)};
  return source;
}

}  // namespace

absl::StatusOr<CredentialSource> ChooseCredentialSource(const AwsSettings& settings) {
  for (const auto from :
       {FromNamedFile, FromVariables, FromChosenProfile, FromContainer, FromInstance}) {
    SourceOrError source = from(settings);
    if (source.ok()) return WithSts(*std::move(source), settings);
    if (!absl::IsNotFound(source.status())) return source;
  }
  return absl::InvalidArgumentError(kNoCredentials);
}

}  // namespace slotmesh::backup
