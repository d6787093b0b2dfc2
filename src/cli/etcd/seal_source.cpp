#include "cli/etcd/seal_source.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <termios.h>
#include <unistd.h>
#include <CLI/App.hpp>

#include <filesystem>

#include "base/error.h"
#include "cli/machines/driver.h"
#include "host/fault.h"
#include "host/fd.h"
#include "phases/backup/control_plane_backups.h"
#include "phases/backup/remote_backup.h"
#include "config/duration.h"
#include "base/file_names.h"
#include "base/attempt.h"
#include "node/read_configuration.h"

namespace kcluster {
namespace {

bool has_machines_document(const std::string& path, const Files& files) {
  return attempt([&] { return has_machines(read_configuration(path, files), path); }).value == true;
}

/// A number without a unit is seconds.
std::string in_seconds(const std::string& text) {
  auto timeout = parse_duration(text);
  if (!timeout) timeout = parse_duration(text + "s");
  if (!timeout || *timeout < std::chrono::seconds(1) || *timeout > std::chrono::hours(1))
    throw CLI::ValidationError("\"" + text + "\" is not a duration from 1s to 1h");
  return std::to_string(std::chrono::ceil<std::chrono::seconds>(*timeout).count());
}

constexpr std::size_t kLongest = 4096;
constexpr unsigned kOthers = 077;

Secret checked_passphrase(std::string text) {
  while (!text.empty() && (text.back() == '\n' || text.back() == '\r')) text.pop_back();
  Secret made(std::move(text));
  if (made.empty()) throw Error("the passphrase is empty", "enter one", Exit::usage);
  if (made.size() > kLongest)
    throw Error("the passphrase is longer than 4 KiB", "for a key, use --key-file", Exit::usage);
  return made;
}

/// A terminal that does not show what is typed.
class Unseen {
 public:
  explicit Unseen(int terminal) : terminal_(terminal) {
    checked(::tcgetattr(terminal_, &before_));
    auto silent = before_;
    silent.c_lflag &= ~static_cast<tcflag_t>(ECHO);
    checked(::tcsetattr(terminal_, TCSAFLUSH, &silent));
  }
  ~Unseen() { ::tcsetattr(terminal_, TCSAFLUSH, &before_); }

 private:
  int terminal_;
  termios before_{};
};

// signals come as a stop, so the wait must not be one read
std::string read_line(int terminal, const std::stop_token& stop) {
  std::string line;
  while (line.find('\n') == line.npos && line.size() <= kLongest) {
    if (stop.stop_requested()) throw Interrupted();
    pollfd ready{terminal, POLLIN, 0};
    if (::poll(&ready, 1, 200) <= 0) continue;
    char bytes[256];
    const auto count = ::read(terminal, bytes, sizeof bytes);
    if (count == 0) break;
    if (count > 0) line.append(bytes, static_cast<std::size_t>(count));
  }
  return line;
}

Secret ask_once(int terminal, const std::string& prompt, const std::stop_token& stop) {
  const Unseen unseen(terminal);
  write_all(terminal, prompt);
  auto line = read_line(terminal, stop);
  write_all(terminal, "\n");
  return checked_passphrase(std::move(line));
}

Secret ask(Ask times, const PassphraseWords& words, const std::stop_token& stop) {
  const Fd terminal(::open("/dev/tty", O_RDWR | O_CLOEXEC));
  if (!terminal)
    throw Error("there is no terminal to prompt for the passphrase", words.remedy, Exit::usage);
  auto first = ask_once(terminal.get(), words.prompt, stop);
  if (times == Ask::twice &&
      ask_once(terminal.get(), "repeat the passphrase: ", stop).reveal() != first.reveal())
    throw Error("the two passphrases differ", "run it again", Exit::usage);
  return first;
}

Secret from_descriptor(int number) {
  return naming("read the passphrase from", fmt::format("descriptor {}", number), [&] {
    std::string text;
    char bytes[256];
    while (text.size() <= kLongest) {
      const auto count = checked(static_cast<int>(::read(number, bytes, sizeof bytes)));
      if (count == 0) break;
      text.append(bytes, static_cast<std::size_t>(count));
    }
    return checked_passphrase(std::move(text));
  });
}

}  // namespace

Secret read_passphrase(int descriptor, Ask times, const PassphraseWords& words,
                       const std::stop_token& stop) {
  return descriptor >= 0 ? from_descriptor(descriptor) : ask(times, words, stop);
}

Secret read_key_file(const std::string& path, const Files& files, const char* remedy) {
  const auto seen = files.look(path);
  auto bytes = files.read(path);
  if (!seen || !bytes)
    throw Error(fmt::format("there is no key file {}", path), remedy, Exit::usage);
  Secret key(std::move(*bytes));
  if (seen->kind == Stat::Kind::file && seen->mode & kOthers)
    throw Error(fmt::format("the key file {} is readable by other users", path),
                fmt::format("chmod 600 {}", path), Exit::usage);
  return key;
}

void add_seal_options(CLI::App& command, SealOptions& options) {
  auto* file = command.add_option(
      "--key-file", options.key_file,
      "key file: at least 32 random bytes, or the private key of a --public-key");
  command
      .add_option("--passphrase-fd", options.passphrase_fd,
                  "read the passphrase from this file descriptor; default: prompt for it")
      ->check(CLI::Range(0, 1 << 20))
      ->excludes(file);
}

SealSource read_seal_source(const SealOptions& options, Ask times, const Files& files,
                            const std::stop_token& stop, const char* without_terminal) {
  if (!options.public_key.empty()) return read_public_key(options.public_key, files);
  if (!options.key_file.empty())
    return {SealSource::Kind::key_file,
            read_key_file(std::filesystem::absolute(options.key_file), files,
                          "create one: (umask 077; head -c 32 /dev/urandom > FILE)")};
  return {
      SealSource::Kind::passphrase,
      read_passphrase(options.passphrase_fd, times,
                      {"passphrase for the backup: ",
                       without_terminal ? without_terminal : "use --key-file, or --passphrase-fd with a file descriptor to read it from"},
                      stop)};
}

std::shared_ptr<SealOptions> add_backup_choice(CLI::App& command, BackupChoice& choice) {
  auto seal = std::make_shared<SealOptions>();
  add_seal_options(command, *seal);
  choice.expects_encryption = [seal] { return !seal->key_file.empty() || seal->passphrase_fd >= 0; };
  choice.read_key = [seal](const std::string& name, SealSource::Kind kind, Runner& runner) {
    if (kind == SealSource::Kind::key_file && seal->key_file.empty())
      throw Error(name + " was encrypted with a key file", "specify it with --key-file",
                  Exit::usage);
    if (kind == SealSource::Kind::public_key && seal->key_file.empty())
      throw Error(name + " was encrypted with a public key",
                  "specify the private key with --key-file", Exit::usage);
    return read_seal_source(kind == SealSource::Kind::passphrase && seal->passphrase_fd >= 0
                                ? SealOptions{"", seal->passphrase_fd}
                                : *seal,
                            Ask::once, runner.observed().files, runner.stop());
  };
  command.add_flag(
      "--skip-hash-check", choice.skip_hash_check,
      "accept a file without a SHA-256 at its end, such as a copy of a member's own database");
  command
      .add_option("--at", choice.at,
                  "use the state of that moment, from the saved changes: an age such as 20m, a time "
                  "such as 14:30, or latest")
      ->type_name("TIME");
  add_store_options(command, choice.store);
  return seal;
}

ChosenBackup add_backup_argument(CLI::App& command, BackupChoice& choice) {
  command.add_option("backup", choice.file, kBackupHelp);
  auto* machines = command.add_option("-f,--file");
  machines->description("take the location, the store's settings and the key from this file");
  return [&command, &choice, machines, seal = add_backup_choice(command, choice)](Runner& runner) {
    if (machines->count() == 0 && has_yaml_extension(choice.file) &&
        has_machines_document(choice.file, runner.observed().files))
      throw Error(choice.file + " is a Machines file, not a backup",
                  "did you mean `--file " + choice.file + "`?", Exit::usage);
    if (machines->count() > 0) {
      const auto file = read_machines_file(machines->as<std::string>(), runner.observed());
      use_backup_settings(file, choice, seal->key_file);
    } else {
      use_own_backups(runner.observed().files, choice.file);
    }
    if (choice.file.empty())
      throw Error("a backup is required, because the file has no backup.destination",
                  "kcluster etcd " + command.get_name() + " BACKUP; for the default backups, run it on a control plane without --file", Exit::usage);
    return choice;
  };
}

void add_store_options(CLI::App& command, S3Options& options) {
  command.add_option("--s3-endpoint", options.endpoint,
                     "URL of an S3-compatible store; default: $AWS_ENDPOINT_URL, else AWS");
  command.add_option("--s3-region", options.region,
                     "region of the bucket; default: $AWS_REGION, else us-east-1");
  command.add_option("--s3-ca-file", options.ca_file,
                     "the store's private CA; default: $AWS_CA_BUNDLE, else the system's CAs");
  command.add_option(
      "--s3-credentials-file", options.credentials_file,
      "AWS credentials file; default: $AWS_ACCESS_KEY_ID and $AWS_SECRET_ACCESS_KEY, "
      "else ~/.aws/credentials");
  command.add_option("--s3-profile", options.profile,
                     "profile in that file; default: $AWS_PROFILE");
  command
      .add_option("--s3-timeout", options.timeout,
                  "how long the store may stay silent (default 30s)")
      ->transform(in_seconds);
}

}  // namespace kcluster
