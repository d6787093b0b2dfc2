#pragma once
#include <optional>
#include <stop_token>

#include "archive/sealed_file.h"
#include "cli/cli11.h"
#include "host/files.h"
#include "phases/backup/backup_file.h"

namespace kcluster {

inline constexpr const char* kBackupHelp =
    "backup archive or snapshot: a file, s3://BUCKET/KEY, or - for standard input; a directory or "
    "prefix stands for its newest good backup";

/// How a backup is sealed, as the command line says it.
struct SealOptions {
  std::string key_file;
  int passphrase_fd = -1;
  std::string public_key = {};  ///< only for writing
};

void add_seal_options(CLI::App& command, SealOptions& options);

enum class Ask { once, twice };

/// What a terminal's user reads, and the way out where there is no terminal.
struct PassphraseWords {
  std::string prompt, remedy;
};

/// A passphrase from that open descriptor (0 and more), or asked for on the terminal. Throws Error
/// (usage) when there is none.
Secret read_passphrase(int descriptor, Ask ask, const PassphraseWords& words,
                       const std::stop_token& stop);

/// A key's file. Throws Error (usage) when it is not there, with that remedy, and when others may
/// read it.
Secret read_key_file(const std::string& path, const Files& files, const char* remedy);

/// The key file's bytes, or the passphrase from the descriptor, or asked for on the terminal; never
/// from an argument or the environment. Throws Error (usage) when there is no terminal either, with
/// that remedy if one is given, and for a key file that others may read.
SealSource read_seal_source(const SealOptions& options, Ask ask, const Files& files,
                            const std::stop_token& stop, const char* without_terminal = nullptr);

/// The flags that say how a backup is opened. `choice` reads its key as the result then says.
std::shared_ptr<SealOptions> add_backup_choice(CLI::App& command, BackupChoice& choice);

/// The same with the backup's name, and -f to take what is missing from a Machines file. The result
/// completes `choice` and returns it.
using ChosenBackup = std::function<BackupChoice(Runner&)>;
ChosenBackup add_backup_argument(CLI::App& command, BackupChoice& choice);

/// The flags that say how a bucket is reached.
void add_store_options(CLI::App& command, S3Options& options);

}  // namespace kcluster
