#include <catch2/catch.hpp>

#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "http/memory_http.h"
#include "kube/kubeconfig.h"
#include "kube/tokens.h"
#include "kubernetes/paths.h"
#include "phases/restore/table.h"

using namespace kcluster;

TEST_CASE("a restored token that another member has just deleted does not stop the restore") {
  auto http = std::make_shared<MemoryHttp>();
  Client api(http);
  const auto deleted_meanwhile = token_secret({make_token()}), other = token_secret({make_token()});
  api.create_or_keep(deleted_meanwhile);
  api.create_or_keep(other);
  http->answer(api.path_of(deleted_meanwhile), {404, R"({"kind":"Status","code":404})", {}});

  MemoryFiles files;
  Kubeconfig admin{"kubernetes", "admin", "https://10.0.0.1:6443"};
  admin.token = std::make_shared<const Secret>("t");
  files.write(paths::admin_conf, kubeconfig_text(admin), {0600});
  EtcdRestorePlan plan;
  plan.api.admin_conf = paths::admin_conf;
  const Dial dial = [&](const Endpoint&) { return http; };

  remove_revived_tokens(plan, files, dial, MemoryClock(Time()), {});
  CHECK_FALSE(http->object(api.path_of(other)));
}
