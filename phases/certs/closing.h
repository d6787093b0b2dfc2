#pragma once
#include <string>

#include "machines/executor/checks.h"

/// When the `certs` commands with -f have nothing left to do.
namespace kcluster {

/// A certificate that the output of `certs renew` or `certs recover` calls renewed, and that the
/// control plane does not have with that date.
NotYet unrenewed_certificate(const Json& output, Remote& control_plane);

/// Every control plane still has the certificates that it was given.
PlansAgain closing_of_renewal();
/// No certificate of a control plane, and no kubelet's, is expired.
PlansAgain closing_of_certificate_recovery();
/// No rotation is under way, and no machine trusts a CA that the leader has dropped.
PlansAgain closing_of_rotation(const Survey& before);

}  // namespace kcluster
