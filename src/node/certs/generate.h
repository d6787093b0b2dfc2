#pragma once
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "host/clock.h"
#include "host/files.h"
#include "plan/certs/certificates.h"

namespace kcluster {

/// Has the plan's pool start on the missing keys of the due rows (certificates by name, and "sa").
void order_keys(const CertificatesPlan& plan, std::span<const std::string_view> due,
                const Files& files);

/// One authority or certificate with its key. What exists and fits is kept; a key without a
/// certificate is gone on with. Throws Error naming the file for what does not fit: unreadable,
/// expired, signed by another authority, with another key, without a name or usage it needs; and
/// for an authority without a key (external) whose certificates are not all there.
void certificate(const CertificatesPlan& plan, std::string_view name, Files& files, Time now);

/// The key pair that signs service account tokens; an existing key is kept, its public half added.
void service_account(const CertificatesPlan& plan, Files& files);

}  // namespace kcluster
