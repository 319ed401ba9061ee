#include "admin/store/aws_settings.h"

#include <unistd.h>

#include <algorithm>
#include <initializer_list>

#include "absl/strings/ascii.h"
#include "slots/base/strings.h"
#include "slots/base/text_file.h"

namespace slotmesh::backup {
namespace {

constexpr size_t kAwsFileKilobytesMax = 2048;  // Organisations generate thousands of profiles.

std::string FirstSet(std::initializer_list<std::string> values) {
  for (const std::string& value : values) {
    if (!value.empty()) return value;
  }
  return "";
}

std::string PathOfAwsFile(const AwsSettings& settings, const char* variable, const char* name) {
  const std::string path = FirstSet({settings.Variable(variable), StrCat("~/.aws/", name)});
  return path.starts_with("~/") ? settings.Variable("HOME") + path.substr(1) : path;
}

// A missing or forbidden file is empty. The latter updates *readable.
absl::StatusOr<AwsFile> ReadAwsFile(const std::string& path, AwsFile::Kind kind,
                                    absl::Status* readable) {
  if (access(path.c_str(), F_OK) != 0) return AwsFile();
  const absl::StatusOr<std::string> text = ReadSmallFile(path, kAwsFileKilobytesMax);
  if (text.ok()) return AwsFile::Parse(*text, kind);
  absl::Status error =
      absl::InvalidArgumentError(StrCat("cannot use ", path, ": ", text.status().message()));
  if (access(path.c_str(), R_OK) == 0) return error;
  readable->Update(error);
  return AwsFile();
}

// The region becomes a part of a host name. "s3-eu-west-1" would lead to somebody's bucket.
bool IsAwsRegion(std::string_view region) {
  const size_t dash = region.find('-');
  return dash != region.npos && std::ranges::all_of(region.substr(0, dash), absl::ascii_islower) &&
         std::ranges::all_of(region, [](char c) { return absl::ascii_isalnum(c) || c == '-'; });
}

struct AwsPartition {
  std::string_view region_prefix;
  std::string_view domain;
  std::string_view dual_stack_domain;
};

// Source: the table of partitions in the SDKs of AWS. The last row matches every region.
constexpr AwsPartition kAwsPartitions[] = {
    {"cn-", "amazonaws.com.cn", "api.amazonwebservices.com.cn"},
    {"eusc-", "amazonaws.eu", "api.amazonwebservices.eu"},
    {"", "amazonaws.com", "api.aws"},
};

// Source: the endpoint rules of S3 and STS in the SDKs of AWS.
absl::StatusOr<admin::Url> UrlAtAws(const std::string& service, const std::string& region,
                                    EndpointVariant variant) {
  if (!IsAwsRegion(region))
    return absl::InvalidArgumentError("a region of AWS must have the form eu-west-1");
  const AwsPartition& partition = *std::ranges::find_if(
      kAwsPartitions,
      [&](const AwsPartition& one) { return region.starts_with(one.region_prefix); });
  if (service == "s3") {
    if (variant.fips && region.starts_with("cn-"))
      return absl::InvalidArgumentError(
          "use_fips_endpoint is set, but S3 in China has no FIPS endpoint");
    return admin::Url{.authority = StrCat(variant.fips ? "s3-fips." : "s3.",
                                          variant.dual_stack ? "dualstack." : "", region, ".",
                                          partition.domain)};
  }
  // In GovCloud, the ordinary endpoint of STS is the one for FIPS.
  if (region.starts_with("us-gov-") && !variant.dual_stack) variant.fips = false;
  return admin::Url{
      .authority = StrCat(service, variant.fips ? "-fips." : ".", region, ".",
                          variant.dual_stack ? partition.dual_stack_domain : partition.domain)};
}

}  // namespace

absl::StatusOr<AwsSettings> AwsSettings::Load(const StoreOptions& options,
                                              const GetVariable& getenv) {
  AwsSettings settings(options, getenv);
  const std::string path = PathOfAwsFile(settings, "AWS_CONFIG_FILE", "config");
  absl::StatusOr<AwsFile> file = ReadAwsFile(path, AwsFile::Kind::kConfig, &settings.readable_);
  if (!file.ok()) return file.status();
  if (!file->starts_with_section) {
    return absl::InvalidArgumentError(
        StrCat("cannot use ", path, ": it must start with a section such as [default]"));
  }
  settings.config_ = *std::move(file);
  if (!options.s3_credentials_file.empty()) return settings;
  file = ReadAwsFile(PathOfAwsFile(settings, "AWS_SHARED_CREDENTIALS_FILE", "credentials"),
                     AwsFile::Kind::kCredentials, &settings.readable_);
  if (!file.ok()) return file.status();
  settings.credentials_ = *std::move(file);
  return settings;
}

std::string AwsSettings::Variable(const std::string& name) const {
  constexpr std::pair<std::string_view, const char*> kOlderNames[] = {
      {"AWS_PROFILE", "AWS_DEFAULT_PROFILE"}, {"AWS_SESSION_TOKEN", "AWS_SECURITY_TOKEN"}};
  std::string value = Unquoted(getenv_(name.c_str()).value_or(""));
  for (const auto& [current, older] : kOlderNames) {
    if (value.empty() && name == current) value = Unquoted(getenv_(older).value_or(""));
  }
  return value;
}

std::string AwsSettings::ProfileName() const {
  return FirstSet({options_.s3_profile, Variable("AWS_PROFILE"), kDefaultProfile});
}

std::optional<AwsSection> AwsSettings::Profile(const std::string& name) const {
  const S3Credentials keys = credentials_.KeysOf(name);
  const bool has_keys = !keys.id.empty() || !keys.secret.empty();
  if (!has_keys && !config_.sections.contains(name) && !credentials_.sections.contains(name))
    return std::nullopt;
  AwsSection profile;
  for (const AwsFile* const file : {&credentials_, &config_}) {
    if (file->starts_with_section) profile.properties.merge(file->Section(name).properties);
  }
  // The keys of the credentials file precede a process, which precedes the keys of the other file.
  if (has_keys) {
    profile.SetKeys(keys);
    profile.properties.erase("credential_process");
  }
  return profile;
}

std::string AwsSettings::Property(const std::string& name) const {
  return Profile(ProfileName()).value_or(AwsSection()).Get(name);
}

std::string AwsSettings::Setting(const std::string& variable, const std::string& property) const {
  return FirstSet({Variable(variable), Property(property)});
}

bool AwsSettings::IsEnabled(const std::string& variable, const std::string& property) const {
  return EqualsIgnoreCase(Setting(variable, property), "true");
}

EndpointVariant AwsSettings::VariantOf(const std::string& service) const {
  const bool only_s3 =
      service == "s3" && EqualsIgnoreCase(Property("s3.use_dualstack_endpoint"), "true");
  return {
      .fips = IsEnabled("AWS_USE_FIPS_ENDPOINT", "use_fips_endpoint"),
      .dual_stack = only_s3 || IsEnabled("AWS_USE_DUALSTACK_ENDPOINT", "use_dualstack_endpoint")};
}

std::string AwsSettings::Region() const {
  return FirstSet(
      {options_.s3_region, Variable("AWS_REGION"), Setting("AWS_DEFAULT_REGION", "region")});
}

std::string AwsSettings::Addressing() const {
  return FirstSet({options_.s3_addressing, Property("s3.addressing_style")});
}

std::string AwsSettings::S3Endpoint() const {
  return FirstSet({options_.s3_endpoint, ConfiguredEndpoint("s3")});
}

std::string AwsSettings::ConfiguredEndpoint(const std::string& service) const {
  if (IsEnabled("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "ignore_configured_endpoint_urls"))
    return "";
  const AwsSection services = config_.Section("services " + Property("services"));
  return FirstSet({Variable("AWS_ENDPOINT_URL_" + absl::AsciiStrToUpper(service)),
                   Variable("AWS_ENDPOINT_URL"), services.Get(service + ".endpoint_url"),
                   Property("endpoint_url")});
}

admin::HttpTransport AwsSettings::Transport(const admin::Url& url,
                                            const std::string& given_proxy) const {
  const auto in_either_case = [this](const char* name) {
    return FirstSet({Variable(name), Variable(absl::AsciiStrToUpper(name))});
  };
  admin::HttpTransport transport{.ca_file = Setting("AWS_CA_BUNDLE", "ca_bundle")};
  if (options_.s3_proxy == "none") return transport;
  transport.proxy = given_proxy;
  if (given_proxy.empty() && !url.IsLoopback())
    transport.proxy = in_either_case(url.tls ? "https_proxy" : "http_proxy");
  transport.no_proxy = in_either_case("no_proxy");
  return transport;
}

admin::HttpTransport AwsSettings::S3Transport(const admin::Url& url) const {
  admin::HttpTransport transport = Transport(url, options_.s3_proxy);
  if (!options_.s3_ca_file.empty()) transport.ca_file = options_.s3_ca_file;
  return transport;
}

admin::HttpTransport AwsSettings::StsTransport(const admin::Url& url) const {
  return Transport(url, url.tls ? options_.s3_proxy : "");
}

absl::StatusOr<admin::Url> ServiceUrl(const std::string& service, const std::string& endpoint,
                                      const std::string& region, EndpointVariant variant) {
  if (endpoint.empty()) return UrlAtAws(service, region, variant);
  std::optional<admin::Url> url = admin::Url::Parse(endpoint);
  if (!url.has_value() || !url->query.empty()) {
    return absl::InvalidArgumentError(
        StrCat("the ", absl::AsciiStrToUpper(service),
               " endpoint must have the form https://HOST[:PORT][/PATH]"));
  }
  while (url->path.ends_with('/')) url->path.pop_back();
  return *url;
}

}  // namespace slotmesh::backup
