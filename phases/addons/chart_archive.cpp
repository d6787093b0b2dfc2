#include "phases/addons/chart_archive.h"

#include <algorithm>
#include <iterator>

#include "archive/unpack.h"
#include "base/attempt.h"
#include "base/error.h"
#include "base/file_names.h"
#include "base/text.h"
#include "host/memory_stream.h"
#include "phases/network/read_manifests.h"

namespace kcluster {
namespace {

struct ChartFile {
  std::string path, content;
};

/// From "top/charts/sub/crds/a.yaml", the part within the innermost chart: "crds/a.yaml". Helm
/// ignores subcharts whose names begin with a dot or an underscore, so those give "".
std::string path_in_chart(const std::string& path) {
  const auto parts = split(path, '/');
  std::size_t first = 1;
  for (; first + 1 < parts.size() && parts[first] == "charts"; first += 2) {
    if (parts[first + 1].starts_with('.') || parts[first + 1].starts_with('_')) return "";
    if (first + 2 == parts.size()) break;
  }
  return join(std::span(parts).subspan(std::min(first, parts.size())), "/");
}

bool is_definitions_file(const std::string& path) {
  return path_in_chart(path).starts_with("crds/") && has_manifest_extension(lower(path));
}

bool is_packaged_subchart(const std::string& path) {
  return path_in_chart(path).starts_with("charts/") && path.ends_with(".tgz");
}

/// `budget` is what may still be unpacked, in bytes. It also ends an archive that contains itself.
std::vector<ChartFile> unpack_chart(const ChartFile& archive, std::size_t& budget) {
  const auto counted = [&](std::string_view piece) {
    if (piece.size() > budget) throw Error("it has more than 100 MiB once it is unpacked");
    budget -= piece.size();
    return piece;
  };
  std::string tar;
  gunzip(MemoryBytes(archive.content), archive.path,
         [&](std::string_view piece) { tar += counted(piece); });
  std::vector<ChartFile> files;
  const auto wants = [&](const std::string& path, std::string_view) {
    if (!is_definitions_file(path) && !is_packaged_subchart(path)) return false;
    files.push_back({path, ""});
    return true;
  };
  untar(MemoryBytes(std::move(tar)), archive.path, wants,
        [&](std::string_view piece) { files.back().content += counted(piece); });
  return files;
}

}  // namespace

std::vector<Json> chart_definitions(const std::string& archive, const std::string& name) {
  std::size_t budget = 200 << 20;  // Helm takes 100 MiB, and a file counts twice here
  std::vector<Json> objects;
  for (std::vector<ChartFile> archives{{name, archive}}; !archives.empty();) {
    auto files = attempt([&] { return unpack_chart(archives.back(), budget); });
    if (!files)
      throw Error("cannot read the chart " + name + ": " + files.why,
                  "check the chart with `helm lint`");
    archives.pop_back();
    for (auto& file : *files.value)
      if (is_packaged_subchart(file.path))
        archives.push_back(std::move(file));
      else
        std::ranges::move(parse_objects(file.content, file.path), std::back_inserter(objects));
  }
  return objects;
}

}  // namespace kcluster
