#pragma once
#include "cli/session.h"
#include "observe/etcd.h"

/// The commands of `kcluster etcd` about snapshots.
namespace kcluster {

void add_etcd_verify(CLI::App& etcd, Session& session);
void add_etcd_restore(CLI::App& etcd, Session& session);
void add_etcd_backup(CLI::App& etcd, Session& session);
void add_etcd_backups(CLI::App& etcd, Session& session);
void add_etcd_objects(CLI::App& etcd, Session& session);
void add_etcd_undelete(CLI::App& etcd, Session& session);
void add_etcd_decrypt(CLI::App& etcd, Session& session);
void add_etcd_drill(CLI::App& etcd, Session& session);

/// What every command that speaks to etcd takes: --endpoints, --cacert, --cert, --key.
void add_etcd_access(CLI::App& command, EtcdSeen& access);

/// `restore plan`, which decides for all nodes, and the steps that then run on each of them.
void add_restore_plan(CLI::App& restore, Session& session);
void add_restore_barriers(CLI::App& restore, Session& session);

struct RestoreChoices;
CLI::Option* add_suspend_webhooks(CLI::App& command, RestoreChoices& choices);

}  // namespace kcluster
