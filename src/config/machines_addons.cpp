#include <algorithm>
#include <filesystem>

#include "base/error.h"
#include "base/json_in.h"
#include "config/machines_reader.h"
#include "config/syntax.h"
#include "config/take.h"

namespace kcluster {
namespace {

constexpr std::size_t kLongestReleaseName = 53;  // Helm's limit

class AddonsDecoder : MachinesReader {
 public:
  using MachinesReader::MachinesReader;

  void decode() {
    for (const auto& pointer : items_of("/addons")) addon(pointer);
  }

 private:
  void addon(const std::string& pointer) {
    AddonSpec spec;
    spec.name = at(pointer + "/name");
    spec.namespace_ = at(pointer + "/namespace");
    auto& all = file_.setup.addons;
    if (!is_dns_label(spec.name) || spec.name.size() > kLongestReleaseName ||
        std::ranges::count(all, spec.name, &AddonSpec::name) > 0)
      invalid(pointer + "/name", "name",
              "give each add-on its own, of up to 53 lower-case letters, digits and '-'");
    if (!spec.namespace_.empty() && !is_dns_label(spec.namespace_))
      invalid(pointer + "/namespace", "namespace", "use lower-case letters, digits and '-'");
    const auto& entry = value_in(yaml_.root, pointer);
    take::boolean(entry, "once", spec.once);
    take::boolean(entry, "podNetwork", spec.pod_network);
    take::duration(entry, "timeout", spec.timeout);
    if (spec.timeout < std::chrono::seconds(1))
      invalid(pointer + "/timeout", "duration", "use one such as 5m");
    if (spec.pod_network && file_.has_pod_network())
      faults_.error(yaml_, pointer + "/podNetwork", "the file already has a pod network",
                    "keep only one of them");
    if (at(pointer + "/chart").empty() == texts_at(pointer + "/manifests").empty())
      faults_.error(yaml_, pointer, "needs exactly one of manifests and chart",
                    "name files, directories or https URLs as manifests, or one Helm chart");
    else if (at(pointer + "/chart").empty())
      manifests(pointer, spec);
    else
      chart(pointer, spec);
    all.push_back(std::move(spec));
  }

  void manifests(const std::string& pointer, AddonSpec& spec) {
    for (const std::string key : {"/repository", "/version", "/values", "/valuesFiles"})
      if (!value_in(yaml_.root, pointer + key).is_null())
        faults_.error(yaml_, pointer + key, "is only for a chart", "remove it");
    try {
      for (const auto& word : texts_at(pointer + "/manifests")) {
        const bool at_home = word.starts_with("~/");
        spec.manifests.push_back(parse_manifest_source(
            word, at_home ? "/" : std::filesystem::path(faults_.source()).parent_path()));
        if (at_home) spec.manifests.back().location.erase(0, 1);  // expanded when it is read
      }
    } catch (const Error& error) {
      faults_.error(yaml_, pointer + "/manifests", error.what(), error.remedy);
    }
  }

  /// Helm gets it as an argument, which every user of the machine can see.
  void refuse_credentials(const std::string& pointer) {
    const auto url = at(pointer);
    const auto host = url.find("://");
    if (host != std::string::npos && url.find('@', host) < url.find('/', host + 3))
      faults_.error(yaml_, pointer, "the URL contains a user name or password",
                    "give them to `helm repo add NAME URL` and write `chart: NAME/CHART`, or to "
                    "`helm registry login`");
  }

  void chart(const std::string& pointer, AddonSpec& spec) {
    spec.chart = at(pointer + "/chart");
    spec.repository = at(pointer + "/repository");
    spec.version = at(pointer + "/version");
    refuse_credentials(pointer + "/chart");
    refuse_credentials(pointer + "/repository");
    if (spec.namespace_.empty()) spec.namespace_ = "default";
    const bool is_archive = spec.chart.ends_with(".tgz");
    if (spec.chart.starts_with('.') || (is_archive && spec.chart.find("://") == std::string::npos))
      spec.chart = beside_file(spec.chart);
    if (spec.version.empty() && !spec.has_local_chart() && !spec.chart.starts_with("~/") &&
        !is_archive)
      invalid(pointer + "/version", "",
              "add the chart's version; for a chart in a directory, begin its path with ./");
    if (const auto& values = value_in(yaml_.root, pointer + "/values"); values.is_object())
      spec.values = values;
    for (const auto& path : texts_at(pointer + "/valuesFiles"))
      spec.values_files.push_back(beside_file(path));
  }
};

}  // namespace

void decode_addons(const YamlDocument& yaml, MachinesFile& file, Faults& faults) {
  AddonsDecoder(yaml, file, faults).decode();
}

}  // namespace kcluster
