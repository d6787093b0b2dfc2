#include "cli/sign_key.h"

#include <CLI/App.hpp>

#include "cli/etcd/seal_source.h"
#include "node/reach.h"

namespace kcluster {

void add_sign_key(CLI::App& command, SignKey& key) {
  auto* file = command.add_option("--sign-key", key.file,
                                  "private key to sign with (PEM: RSA, ECDSA or Ed25519)");
  command
      .add_option("--sign-passphrase-fd", key.passphrase_fd,
                  "read the key's passphrase from this file descriptor; default: prompt for it")
      ->check(CLI::Range(0, 1 << 20))
      ->needs(file);
}

std::optional<Signer> read_signer(const SignKey& key, const Files& files,
                                  const std::stop_token& stop) {
  if (key.file.empty()) return std::nullopt;
  const auto path = absolute(key.file);
  const auto pem = read_key_file(path, files, "create one: openssl genpkey -algorithm ed25519");
  return Signer::parse(pem, path, [&] {
    return read_passphrase(key.passphrase_fd, Ask::once,
                           {"passphrase for " + path + ": ", "give --sign-passphrase-fd"}, stop);
  });
}

}  // namespace kcluster
