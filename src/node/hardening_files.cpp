#include "node/hardening_files.h"

#include "base/yaml.h"
#include "kubernetes/paths.h"
#include "manifest/template.h"

namespace kcluster {

std::string hardening_text(HardeningFile::Content content) {
  const bool audit = content == HardeningFile::Content::audit_policy;
  return write_yaml(fill(audit ? "audit-policy" : "authentication", {}));
}

void lay_hardening(const HardeningPlan& plan, Files& files) {
  if (plan.files.empty()) return;
  files.make_dir(paths::hardening, 0700);
  for (const auto& file : plan.files)
    if (!files.look(file.path)) files.write(file.path, hardening_text(file.content), {0600});
}

}  // namespace kcluster
