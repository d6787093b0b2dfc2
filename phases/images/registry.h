#pragma once
#include <string>

#include "ports/read_ports.h"

namespace kcluster {

/// The host of the registry that an image comes from.
std::string registry_of(const std::string& image);

/// Asks the image's registry directly and anonymously. False proves nothing: the runtime may have a
/// mirror, a proxy or credentials that we lack.
bool registry_confirms(const std::string& image, const Dial& dial);

}  // namespace kcluster
