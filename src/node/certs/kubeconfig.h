#pragma once
#include <memory>
#include <span>
#include <string_view>

#include "base/event.h"
#include "host/clock.h"
#include "host/files.h"
#include "plan/certs/kubeconfigs.h"

namespace kcluster {

/// One kubeconfig with a new client key and certificate. An existing one is kept when its authority
/// and server are the plan's and its certificate is valid, else Error naming the file. One that is
/// somebody else's is made anew; what was there stays beside it, its name beginning with a dot, and
/// is told as a warning. With an external authority (ca.crt without ca.key) it must exist.
void kubeconfig(const KubeconfigsPlan& plan, std::string_view name, Files& files, Time now,
                const Tell& sink = {});

/// Has the plan's pool start on the keys of the due rows that are missing.
void order_keys(const KubeconfigsPlan& plan, std::span<const std::string_view> due,
                const Files& files);

/// The text of a kubeconfig for somebody: with a new client key and certificate, or with that token
/// (not null). Nothing is written; the text is a secret. Throws Error without the authority, or
/// without its key unless there is a token.
Secret kubeconfig_for(const KubeconfigsPlan& plan, const KubeconfigPlan& row,
                      std::shared_ptr<const Secret> token, const Files& files, Time now);

}  // namespace kcluster
