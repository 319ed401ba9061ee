#include "admin/cli/backup/s3_directives.h"

#include <optional>
#include <string>
#include <utility>

#include "admin/store/aws_settings.h"
#include "admin/store/s3_bucket.h"
#include "slots/base/plain_text.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

void WarnOfLocalSettings(const backup::AwsSettings& aws, const Url& url,
                         const CliEnvironment& environment) {
  const auto warn = [&](const std::string& used, const std::string& given, const char* option) {
    if (used.empty() || !given.empty()) return;
    environment.err(StrCat("slotmesh: warning: this machine's environment sets ", option,
                           ", but the nodes use their own unless you give that option\n"));
  };
  const HttpTransport transport = aws.S3Transport(url);
  warn(aws.Variable("AWS_PROFILE"), aws.options().s3_profile, "--s3-profile");
  warn(transport.proxy, aws.options().s3_proxy, "--s3-proxy");
  warn(transport.ca_file, aws.options().s3_ca_file, "--s3-ca-file");
}

// Completes the options that describe the bucket.
absl::StatusOr<backup::StoreOptions> WithAwsSettings(backup::StoreOptions options, bool changes,
                                                     const CliEnvironment& environment) {
  if (!backup::IsS3Target(options.target)) return options;
  // The files of a user who only changes the retention must not move a running backup.
  const absl::StatusOr<backup::AwsSettings> aws =
      changes && options.s3_profile.empty()
          ? backup::AwsSettings(options, environment.getenv)
          : backup::AwsSettings::Load(options, environment.getenv);
  if (!aws.ok()) return aws.status();
  // Only the nodes can judge the region, because they may have an endpoint of their own.
  ASSIGN_OR_RETURN(const backup::S3Bucket bucket, backup::FindBucket(*aws, /*region=*/""));
  if (!changes) WarnOfLocalSettings(*aws, bucket.url, environment);
  options.s3_endpoint = aws->S3Endpoint();
  options.s3_region = aws->Region();
  options.s3_addressing = aws->Addressing();
  return options;
}

}  // namespace

absl::Status AddS3Directives(const backup::StoreOptions& options, Recording::Settings current,
                             bool changes, const CliEnvironment& environment,
                             Recording::Settings* settings) {
  ASSIGN_OR_RETURN(backup::StoreOptions store, WithAwsSettings(options, changes, environment));
  const auto set = [&](const char* name, const std::string& value) {
    SetOption(name, value, changes, settings);
  };
  set("backup-s3-endpoint", store.s3_endpoint);
  set("backup-s3-region", store.s3_region);
  set("backup-s3-credentials-file", PathForNodes(store.s3_credentials_file));
  set("backup-s3-ca-file", PathForNodes(store.s3_ca_file));

  // A node of release c9ba4b86 lacks the directives below, and refuses even to reset them.
  if (!current.empty() && !current.contains("backup-s3-addressing"))
    store.s3_addressing = options.s3_addressing;
  for (const auto& [name, value] : {std::pair("backup-s3-profile", store.s3_profile),
                                    {"backup-s3-addressing", store.s3_addressing},
                                    {"backup-s3-proxy", store.s3_proxy},
                                    {"backup-s3-sse", store.s3_sse},
                                    {"backup-s3-sse-kms-key-id", store.s3_sse_kms_key_id}}) {
    if (!value.empty() || !current[name].value_or("").empty()) set(name, value);
  }
  return absl::OkStatus();
}

void NameKeptS3Directives(Recording& recording, const CliEnvironment& environment) {
  const auto recorders = recording.Ask();
  if (!recorders.ok() || !recorders->front().standalone) return;
  for (const auto& [name, value] : recording.AskSettings().value_or(Recording::Settings())) {
    if (!name.starts_with("backup-s3-") || value == "") continue;
    environment.err(StrCat("slotmesh: the node keeps ", name, " ",
                           PrintableText(value.value_or("")), " for its next recording\n"));
  }
}

}  // namespace slotmesh::admin
