#include "s3/access.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/error.h"
#include "base/shell.h"
#include "base/text.h"
#include "s3/no_credentials.h"

namespace kcluster {
namespace {

using Profile = std::map<std::string, std::string>;

/// No key or secret contains a blank, so after one a comment may begin.
std::size_t comment_start(std::string_view line) {
  std::size_t start = line.npos;
  for (const auto* mark : {" #", "\t#", " ;", "\t;"})
    start = std::min(start, line.find(mark, line.find_first_not_of(" \t", line.find('=') + 1)));
  return start;
}

/// Settings that are indented below `s3 =` come before the section's own; those of other services
/// are left out.
Profile read_section(const std::string& path, const std::string& name, const Files& files) {
  const Secret text(path.empty() ? "" : files.read(path).value_or(""));
  if (text.size() > 1U << 20)
    throw Error(path + " is larger than 1 MiB", "check that this is the right file", Exit::usage);
  Profile own, of_s3;
  bool inside = false;
  std::string service;
  std::size_t outer_indent = 0;
  for (const auto& raw : split(text.reveal(), '\n')) {
    auto line = trim(raw);
    if (line.starts_with("\xEF\xBB\xBF")) line.remove_prefix(3);
    if (line.starts_with('[')) {
      const auto section = trim(line.substr(1, line.find(']') - 1));
      inside = section == name || section == "profile " + name;
      service.clear();
    }
    const auto equals = line.find('='), indent = raw.find_first_not_of(" \t");
    if (!inside || equals == line.npos || line.find_first_of("#;[") == 0) continue;
    const auto key = lower(trim(line.substr(0, equals)));
    const auto value = trim(line.substr(0, comment_start(line)).substr(equals + 1));
    if (service.empty() || indent <= outer_indent) {
      own[key] = value;
      service = value.empty() ? key : "";
      outer_indent = indent;
    } else if (service == "s3") {
      of_s3[key] = value;
    }
  }
  of_s3.merge(own);
  return of_s3;
}

class AwsSettings {
 public:
  AwsSettings(const S3Options& options, const Files& files, const Variables& variables)
      : options_(options), variables_(variables) {
    const auto home = first({variable("HOME"), "/nonexistent"}) + "/.aws/";
    name_ = first({options.profile, variable("AWS_PROFILE"), "default"});
    file_ = std::filesystem::absolute(first(
        {options.credentials_file, variable("AWS_SHARED_CREDENTIALS_FILE"), home + "credentials"}));
    profile_ = read_section(file_, name_, files);
    const auto config =
        std::filesystem::absolute(first({variable("AWS_CONFIG_FILE"), home + "config"}));
    profile_.merge(read_section(config, name_, files));
    services_ = read_section(config, "services " + profile_["services"], files);
  }

  std::string addressing_style() { return profile_["addressing_style"]; }

  std::string endpoint() {
    return first({options_.endpoint, variable("AWS_ENDPOINT_URL_S3"), variable("AWS_ENDPOINT_URL"),
                  services_["endpoint_url"], profile_["endpoint_url"]});
  }

  std::string ca_file() {
    return first({options_.ca_file, variable("AWS_CA_BUNDLE"), profile_["ca_bundle"]});
  }

  /// A file or a profile that the options name comes before the variables.
  void identify(S3Access& access) {
    AwsIdentity identity{first({options_.region, variable("AWS_REGION"),
                                variable("AWS_DEFAULT_REGION"), profile_["region"], "us-east-1"})};
    const bool from_variables = options_.credentials_file.empty() && options_.profile.empty() &&
                                !variable("AWS_ACCESS_KEY_ID").empty();
    const auto take = [&](const char* name) {
      return from_variables ? variable(name) : std::move(profile_[lower(name)]);
    };
    identity.key_id = take("AWS_ACCESS_KEY_ID");
    identity.secret_key = Secret(take("AWS_SECRET_ACCESS_KEY"));
    identity.session_token = Secret(take("AWS_SESSION_TOKEN"));
    const auto ignored = from_variables ? "" : ignored_setting();
    if (identity.key_id.empty() && !ignored.empty())
      throw NoCredentials(
          fmt::format("the profile [{}] uses {}, which kcluster does not support", name_, ignored),
          "use an access key, or export the profile's credentials: eval \"$(aws configure "
          "export-credentials --format env)\"",
          Exit::usage);
    if (identity.key_id.empty() || identity.secret_key.empty())
      throw NoCredentials(
          "there are no credentials for the store",
          fmt::format("set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY (sudo drops them "
                      "without -E), or put them into the profile [{}] of {}",
                      name_, file_),
          Exit::usage);
    access.source = from_variables ? "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
                                   : fmt::format("the profile [{}] of {}", name_, file_);
    if (!ignored.empty()) access.source += " (its " + ignored + " is not used)";
    access.identity = std::make_shared<const AwsIdentity>(std::move(identity));
  }

 private:
  std::string ignored_setting() const {
    for (const char* key : {"role_arn", "sso_session", "sso_start_url", "credential_process"})
      if (profile_.contains(key)) return key;
    return "";
  }

  static std::string first(std::initializer_list<std::string> values) {
    const auto* found = std::ranges::find_if_not(values, &std::string::empty);
    return found == values.end() ? "" : *found;
  }

  std::string variable(const char* name) const {
    return std::string(trim(variables_(name).value_or("")));
  }

  const S3Options& options_;
  const Variables& variables_;
  std::string name_, file_;
  Profile profile_, services_;
};

std::string endpoint_url(std::string given) {
  if (given.empty()) return given;
  while (given.ends_with('/')) given.pop_back();
  if (given.find("://") == given.npos) given.insert(0, "https://");
  if ((!given.starts_with("https://") && !given.starts_with("http://")) ||
      given.find_first_of("/@?# ", given.find("://") + 3) != given.npos)
    throw Error("invalid S3 endpoint",
                "use https://HOST[:PORT], without credentials, a bucket or a path", Exit::usage);
  return given;
}

/// They become part of a host name and of headers.
void require_plain(const S3Access& access) {
  const auto& identity = *access.identity;
  if (lower(identity.region).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_") !=
      std::string::npos)
    throw Error("invalid region " + shell_quoted(identity.region), "use one such as eu-central-1",
                Exit::usage);
  for (const auto* text :
       {&identity.key_id, &identity.secret_key.reveal(), &identity.session_token.reveal()})
    if (std::ranges::any_of(*text, [](unsigned char c) { return c < ' '; }))
      throw Error("the credentials contain control characters", "correct " + access.source,
                  Exit::usage);
}

}  // namespace

S3Access resolve_s3_access(const S3Options& options, const Files& files,
                           const Variables& variables) {
  AwsSettings settings(options, files, variables);
  S3Access access{endpoint_url(settings.endpoint())};
  access.addressing_style = settings.addressing_style();
  access.timeout = Seconds(options.timeout);
  if (const auto path = settings.ca_file(); !path.empty()) {
    access.ca = files.read(std::filesystem::absolute(path)).value_or("");
    if (access.ca.find("BEGIN CERTIFICATE") == std::string::npos)
      throw Error("there is no CA certificate in " + path, "specify the store's CA as a PEM file",
                  Exit::usage);
  }
  settings.identify(access);
  require_plain(access);
  return access;
}

Secret credentials_text(const S3Access& access) {
  const auto& style = access.addressing_style;
  return Secret("[default]\naws_access_key_id = " + access.identity->key_id +
                "\naws_secret_access_key = " + access.identity->secret_key.reveal() + "\n" +
                (style.empty() ? "" : "s3 =\n  addressing_style = " + style + "\n"));
}

}  // namespace kcluster
