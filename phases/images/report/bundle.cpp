#include "phases/images/report/bundle.h"

#include <fmt/format.h>

#include "base/size_text.h"
#include "base/text.h"
#include "report/columns.h"

namespace kcluster {
namespace {

struct Words {
  const char *value, *text;
};

Words words_of(Signed is_signed) {
  switch (is_signed) {
    case Signed::no:
      return {"none", "none"};
    case Signed::unchecked:
      return {"unchecked", "present; not verified, no key was specified"};
    case Signed::yes:
      return {"good", "good"};
  }
  return {"", ""};
}

std::uint64_t size_of(const ImageTree& image) {
  std::uint64_t all = 0;
  for (const auto& part : image.blobs) all += part.blob.size;
  return all;
}

std::string size_words(std::uint64_t bytes) { return size_text(static_cast<std::int64_t>(bytes)); }

void add_site(const SiteContents& site, Result& result) {
  Rows systems{{"SYSTEM", "PACKAGES", "SIZE"}}, downloads{{"MANIFEST OR CHART", "SIZE"}};
  auto& value = result.value;
  value["systems"] = value["downloads"] = Json::array();
  for (const auto& [name, system] : site.systems) {
    Json packages = Json::array();
    std::uint64_t size = 0;
    for (const auto& each : system.packages) {
      packages.push_back({{"name", each.name}, {"version", each.version}, {"size", each.file.size}});
      size += each.file.size;
    }
    value["systems"].push_back({{"name", name}, {"packages", packages}});
    systems.push_back({name, std::to_string(packages.size()), size_words(size)});
  }
  for (const auto& [key, each] : site.downloads) {
    value["downloads"].push_back({{"name", each.name}, {"size", each.file.size}});
    downloads.push_back({each.name, size_words(each.file.size)});
  }
  if (!site.upgrades_from.empty()) value["upgradesFrom"] = site.upgrades_from;
  result.words += "\n" + columns(systems) + (downloads.size() > 1 ? "\n" + columns(downloads) : "");
}

std::string versions_text(const Bundle& bundle) {
  const bool has_path = bundle.site && !bundle.site->upgrades_from.empty();
  return bundle.about.kubernetes_version + (has_path ? ", from " + bundle.site->upgrades_from : "");
}

std::string platforms_text(const Bundle& bundle) {
  if (!bundle.site) return "linux/" + bundle.about.architecture;
  std::vector<std::string> platforms;
  for (const auto& entry : bundle.site->images) platforms.push_back("linux/" + entry.first);
  return join(platforms, ", ");
}

}  // namespace

Result bundle_result(const Bundle& bundle, const std::string& file) {
  const auto& about = bundle.about;
  const auto words = words_of(bundle.is_signed);
  Json images = Json::array();
  Rows rows{{"IMAGE", "SIZE", "DIGEST"}};
  for (const auto& image : bundle.layout.images) {
    const auto& digest = image.target.digest;
    images.push_back({{"name", image.name}, {"digest", digest}, {"size", size_of(image)}});
    rows.push_back({image.name, size_words(size_of(image)), digest.substr(0, 19)});
  }
  const Json value{{"file", file},
                   {"size", bundle.size},
                   {"created", about.created},
                   {"createdBy", about.created_by},
                   {"kubernetesVersion", about.kubernetes_version},
                   {"architecture", about.architecture},
                   {"signature", words.value},
                   {"images", images}};
  const auto head = columns({{"BUNDLE", file},
                             {"SIZE", size_words(bundle.size)},
                             {"MADE", about.created + " by " + about.created_by},
                             {"KUBERNETES", versions_text(bundle)},
                             {"PLATFORM", platforms_text(bundle)},
                             {"SIGNATURE", words.text}});
  Result result{"bundle", value, head + "\n" + columns(rows)};
  if (bundle.site) add_site(*bundle.site, result);
  return result;
}

Result loaded_result(const std::vector<std::string>& names) {
  std::string text;
  for (const auto& name : names) text += "loaded " + name + "\n";
  if (names.empty()) text = "The runtime already has every image of the bundle.\n";
  return {"loaded", names, text};
}

}  // namespace kcluster
