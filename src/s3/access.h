#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/s3_location.h"
#include "host/clock.h"
#include "host/files.h"
#include "http/http.h"

namespace kcluster {

using Variables = std::function<std::optional<std::string>(const std::string& name)>;

/// Everything that is needed to reach a store.
struct S3Access {
  std::string endpoint;  ///< "https://minio.example:9000"; "": AWS
  std::string ca;        ///< PEM; "": the system's CAs
  std::shared_ptr<const AwsIdentity> identity;
  std::string source;  ///< of the credentials, for messages: "AWS_ACCESS_KEY_ID", a file
  Seconds timeout{30};
  std::string addressing_style = {};  ///< "path" or "virtual"; anything else: by the endpoint
};

/// Fills in what the options leave out as the AWS CLI does: from the variables AWS_*, then from
/// ~/.aws/credentials and ~/.aws/config. It asks no metadata service and runs no program. Throws
/// Error (exit usage).
S3Access resolve_s3_access(const S3Options& options, const Files& files,
                           const Variables& variables);

/// The identity and the addressing style as a credentials file of AWS's.
Secret credentials_text(const S3Access& access);

}  // namespace kcluster
