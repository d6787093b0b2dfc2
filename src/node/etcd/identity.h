#pragma once
#include <functional>
#include <optional>
#include <string>

#include "etcd/etcd.h"
#include "host/clock.h"
#include "host/files.h"
#include "kubernetes/paths.h"

namespace kcluster {

/// By what an etcd and its data are known again after it, or the API server, was restarted. IDs
/// alone do not do: an empty member that was made by the same manifest gets the same ones.
struct EtcdIdentity {
  std::uint64_t cluster_id = 0;
  std::uint64_t member_id = 0;  ///< 0: an external etcd, of which any member may answer
  std::int64_t revision = 0;
  std::int64_t keys = 0;  ///< of the API server, without its events, which expire by themselves
  std::string folder;     ///< of the data, on this node; "": it is external
};

/// Beside the journals of the commands that restart etcd or the API server.
namespace etcd_notes {
inline const Path upgrade = Path(paths::upgrade) / "etcd.json";
inline const Path change = Path(paths::state) / "reconfigure" / "etcd.json";
inline const Path encryption = Path(paths::state) / "encryption-etcd.json";
inline const Path restarts = Path(paths::state) / "restarts-etcd.json";  ///< for certificates
}  // namespace etcd_notes

/// Once etcd's data became others on purpose: what was noted of them is no measure any more.
void forget_etcd_identity(Files& files);

/// On the host, by etcd's manifest; "": it names none.
std::string etcd_data_folder(const std::string& manifest);
/// The same for another flag that names a directory.
std::string etcd_folder_of_flag(const std::string& flag, const std::string& manifest);

/// Of the first endpoint that answers. Throws Silence when none does.
EtcdIdentity look_at_etcd_identity(const Etcd& etcd, const Files& files);

/// What differs beyond what a living cluster does, in words; "": nothing.
std::string identity_fault(const EtcdIdentity& before, const EtcdIdentity& now);

/// Notes it in that file (0600, durable) before anything is stopped. What an interrupted run noted
/// first stays.
void note_etcd_identity(const Path& note, const Etcd& etcd, Files& files);
/// Notes what is there now in the place of an older note.
void renew_etcd_identity(const Path& note, const Etcd& etcd, Files& files);

/// For waiting, also where etcd has no leader yet: whether another cluster or member answers than
/// was noted. Throws as Etcd::status does.
bool is_another_etcd(const Path& note, const Etcd& etcd, const Files& files);

/// Throws Error, with what was found and the data directories, unless etcd is what was noted. It
/// has to have a leader. Nothing to do without a note.
void prove_etcd_identity(const Path& note, const Etcd& etcd, const Files& files);

/// The same with an etcd that has just started, or is asked through one that has: what passes by
/// itself within a minute is no verdict.
void await_etcd_identity(const Path& note, const Etcd& etcd, const Files& files,
                         const Clock& clock);

/// The same around restarts for new certificates, which change each time how etcd is opened. An
/// etcd that does not answer before, as one whose certificate has expired, has no note to be
/// compared with; the note goes once the data are proven.
using ReopenEtcd = std::function<std::shared_ptr<Etcd>()>;
void begin_restarts(const ReopenEtcd& open, Files& files);
void end_restarts(const ReopenEtcd& open, Files& files, const Clock& clock);

}  // namespace kcluster
