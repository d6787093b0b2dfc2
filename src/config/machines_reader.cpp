#include "config/machines_reader.h"

#include <fmt/format.h>

#include <filesystem>

#include "base/json_in.h"

namespace kcluster {

std::string MachinesReader::at(const std::string& pointer) const {
  return string_in(yaml_.root, pointer);
}

std::vector<std::string> MachinesReader::texts_at(const std::string& pointer) const {
  std::vector<std::string> texts;
  if (!at(pointer).empty()) texts.push_back(at(pointer));
  for (const auto& item : items_of(pointer)) texts.push_back(at(item));
  return texts;
}

std::vector<std::string> MachinesReader::items_of(const std::string& pointer) const {
  std::vector<std::string> pointers;
  for (std::size_t i = 0; i < list_in(yaml_.root, pointer).size(); ++i)
    pointers.push_back(fmt::format("{}/{}", pointer, i));
  return pointers;
}

std::string MachinesReader::beside_file(const std::string& path) const {
  if (path.starts_with('~')) return path;
  return (std::filesystem::absolute(faults_.source()).parent_path() / path).lexically_normal();
}

std::string MachinesReader::local_file(const std::string& pointer) const {
  return at(pointer).empty() ? "" : beside_file(at(pointer));
}

void MachinesReader::invalid(const std::string& pointer, const char* what,
                             const std::string& remedy) {
  faults_.error(
      yaml_, pointer,
      at(pointer).empty() ? "is missing" : fmt::format("invalid {} \"{}\"", what, at(pointer)),
      remedy);
}

}  // namespace kcluster
