#include "phases/reconfigure/send_files.h"

#include "host/memory_stream.h"
#include "plan/machines/file_sets.h"

namespace kcluster {

std::string send_files_for_reconfigure(const MachinesFile& file, const SeenMachine& machine,
                                       Remote& remote) {
  if (!machine.due_file_sets.contains(kFilesSet)) return {};
  const auto path = remote.spool() / "files.json";
  const Secret text(file_set_document(files_set(file, machine.spec)).dump());
  remote.upload(MemoryBytes(text.reveal()), path);
  return path;
}

bool has_due_files(const MachinesFile& file, const SeenMachine& machine, Remote& remote) {
  return remote.preview_files(files_set(file, machine.spec), false).has_value();
}

}  // namespace kcluster
