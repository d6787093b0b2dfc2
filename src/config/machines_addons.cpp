#include <algorithm>
#include <filesystem>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "config/machines_reader.h"
#include "config/syntax.h"
#include "config/take.h"
#include "kubernetes/local_path.h"
#include "kubernetes/pod_networks.h"

namespace kcluster {
namespace {

constexpr std::size_t kLongestReleaseName = 53;  // Helm's limit

/// "FIRST-LAST", a CIDR, or one address.
std::optional<AddressRange> parse_range(const std::string& text) {
  if (const auto cidr = parse_cidr(text)) {
    auto last = cidr->network;
    for (int bit = cidr->prefix; bit < last.bits(); ++bit)
      last.bytes.at(bit / 8) |= 0x80U >> (bit % 8);
    return AddressRange{cidr->network, last};
  }
  const auto ends = split(text, '-');
  if (ends.empty() || ends.size() > 2) return std::nullopt;
  const auto first = parse_ip(trim(ends.front())), last = parse_ip(trim(ends.back()));
  if (!first || !last || first->family != last->family || *last < *first) return std::nullopt;
  return AddressRange{*first, *last};
}

class AddonsDecoder : MachinesReader {
 public:
  using MachinesReader::MachinesReader;

  void decode() {
    for (const auto& pointer : items_of("/addons")) addon(pointer);
  }

 private:
  void addon(const std::string& pointer) {
    AddonSpec spec;
    spec.name = at(pointer).empty() ? at(pointer + "/name") : at(pointer);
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
    const bool has_chart = !at(pointer + "/chart").empty();
    const bool has_manifests = !texts_at(pointer + "/manifests").empty();
    if (const auto* release = named_addon(spec.name); release && !has_chart && !has_manifests)
      by_name(pointer, *release, spec);
    else if (has_chart == has_manifests)
      faults_.error(yaml_, pointer, "needs exactly one of manifests and chart",
                    "name files, directories or https URLs as manifests, or one Helm chart; only "
                    "metrics-server, local-path and metallb need neither");
    else if (has_manifests)
      manifests(pointer, spec);
    else
      chart(pointer, spec);
    addresses(pointer, spec);
    keep_deleted_volumes(pointer + "/keepDeletedVolumes", spec);
    all.push_back(std::move(spec));
  }

  void by_name(const std::string& pointer, const NetworkRelease& release, AddonSpec& spec) {
    spec.is_by_name = true;
    for (const std::string key :
         {"/namespace", "/repository", "/version", "/values", "/valuesFiles", "/podNetwork"})
      if (!value_in(yaml_.root, pointer + key).is_null())
        faults_.error(yaml_, pointer + key, "is not for an add-on that is chosen by its name",
                      "remove it, or name its manifests or its chart");
    if (!release.programs.name.empty())
      spec.manifests.push_back(
          {release.url_of(release.programs), std::string(release.programs.sha256)});
  }

  void addresses(const std::string& pointer, AddonSpec& spec) {
    constexpr const char* kExample =
        "write {name: metallb, addresses: 192.168.1.240-192.168.1.250}, with free addresses of the "
        "machines' network";
    const auto texts = texts_at(pointer + "/addresses");
    if (!spec.is_by_name || spec.name != "metallb") {
      if (!texts.empty())
        faults_.error(yaml_, pointer + "/addresses", "is only for metallb", "remove it");
      return;
    }
    if (texts.empty()) faults_.error(yaml_, pointer, "metallb needs addresses", kExample);
    for (const auto& text : texts) {
      const auto range = parse_range(text);
      if (!range)
        faults_.error(yaml_, pointer + "/addresses", "invalid range " + Json(text).dump(),
                      kExample);
      else if (const auto user = user_within(*range); !user.empty())
        faults_.error(yaml_, pointer + "/addresses", text + " contains " + user,
                      "choose addresses that nothing uses, and that no DHCP server gives out");
      else
        spec.addresses.push_back(*range);
    }
  }

  void keep_deleted_volumes(const std::string& pointer, AddonSpec& spec) {
    if (value_in(yaml_.root, pointer).is_null()) return;
    const auto& text = spec.keep_deleted_volumes = at(pointer);
    if (!spec.is_by_name || spec.name != local_path::name)
      faults_.error(yaml_, pointer, "is only for local-path, chosen by its name", "remove it");
    else if (text != local_path::keep_none && !local_path::keep_time(text))
      invalid(pointer, "duration",
              "use a whole number of days, hours or minutes, such as 7d or 36h, up to 3650d; or "
              "none, which erases a volume with its claim");
  }

  std::string user_within(const AddressRange& range) const {
    const auto has = [&](const std::string& text) {
      const auto ip = parse_ip(text);
      return ip && range.contains(*ip);
    };
    for (const auto& machine : file_.machines)
      if (has(machine.address)) return "the address of " + machine.name;
    return has(file_.virtual_ip) ? "the virtual IP " + file_.virtual_ip : "";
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
