#include "admin/store/s3_credentials.h"

#include <unistd.h>

#include "absl/strings/ascii.h"
#include "absl/strings/strip.h"
#include "admin/view/text_file.h"
#include "node/resp/text_lines.h"
#include "slots/strings.h"

namespace slotmesh::backup {
namespace {

std::string Unquoted(absl::string_view value) {
  value = absl::StripAsciiWhitespace(value);
  const bool quoted = value.size() >= 2 && value.front() == value.back() &&
                      (value.front() == '"' || value.front() == '\'');
  return std::string(quoted ? value.substr(1, value.size() - 2) : value);
}

}  // namespace

absl::StatusOr<S3Credentials> ParseCredentials(std::string_view text, std::string_view profile) {
  S3Credentials found;
  bool applies = true;
  for (const std::string_view whole : node::TextLines(text)) {
    absl::string_view line = absl::StripAsciiWhitespace(ToAbsl(whole));
    if (absl::ConsumePrefix(&line, "[")) {
      absl::ConsumePrefix(&line, "profile ");
      applies = Unquoted(line.substr(0, line.find(']'))) == profile;
      continue;
    }
    absl::ConsumePrefix(&line, "export ");
    const size_t equals = line.find('=');
    if (!applies || equals == absl::string_view::npos) continue;
    const std::string name = absl::AsciiStrToLower(Unquoted(line.substr(0, equals)));
    const std::string value = Unquoted(line.substr(equals + 1));
    if (name == "aws_access_key_id") found.id = value;
    if (name == "aws_secret_access_key") found.secret = value;
    if (name == "aws_session_token") found.token = value;
  }
  if (!found.id.empty() && !found.secret.empty()) return found;
  return absl::InvalidArgumentError(
      StrCat("it has no ", found.id.empty() ? "aws_access_key_id" : "aws_secret_access_key",
             " for the profile '", profile, "'"));
}

absl::StatusOr<S3Credentials> FindCredentials(const std::string& file,
                                              const StoreEnvironment& environment) {
  const auto variable = [&](const char* name) {
    return Unquoted(environment.getenv(name).value_or(""));
  };
  std::string path = file;
  if (path.empty()) {
    S3Credentials given{variable("AWS_ACCESS_KEY_ID"), variable("AWS_SECRET_ACCESS_KEY"),
                        variable("AWS_SESSION_TOKEN")};
    if (!given.id.empty() && !given.secret.empty()) return given;
    path = environment.getenv("AWS_SHARED_CREDENTIALS_FILE")
               .value_or(variable("HOME") + "/.aws/credentials");
    if (access(path.c_str(), F_OK) != 0) {
      return absl::InvalidArgumentError(
          "there are no credentials for S3: name a credentials file, or set AWS_ACCESS_KEY_ID and "
          "AWS_SECRET_ACCESS_KEY");
    }
  }
  const absl::StatusOr<std::string> text = admin::ReadSmallFile(path);
  absl::StatusOr<S3Credentials> found =
      text.ok() ? ParseCredentials(*text, environment.getenv("AWS_PROFILE").value_or("default"))
                : text.status();
  if (found.ok()) return found;
  return absl::InvalidArgumentError(
      StrCat("cannot use the credentials file ", path, ": ", found.status().message()));
}

}  // namespace slotmesh::backup
