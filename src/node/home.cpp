#include "node/home.h"

#include "base/error.h"
#include "base/text.h"

namespace kcluster {

std::string home_directory(const Ports& ports) {
  if (const auto home = ports.environment("HOME"); home && !home->empty()) return *home;
  constexpr std::size_t kHomeField = 5;
  const auto uid = std::to_string(ports.system.facts().uid);
  // Unlike /etc/passwd, getent also knows the users of LDAP and of systemd.
  const auto fields = split(ports.system.ask({"getent", "passwd", uid}).out, ':');
  if (fields.size() > kHomeField && fields[kHomeField].starts_with('/')) return fields[kHomeField];
  throw Error("HOME is not set, and the user database has no home directory for user " + uid,
              "set HOME to this user's home directory", Exit::usage);
}

}  // namespace kcluster
