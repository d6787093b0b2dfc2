#include <catch2/catch.hpp>

#include "base/error.h"
#include "config/load.h"

namespace kcluster {
namespace {

constexpr std::string_view kText =
    "apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\nclusterName: rack-7\n";

/// As Notepad and PowerShell's > write it.
std::string utf16(std::string_view text, bool little) {
  std::string out = little ? "\xff\xfe" : "\xfe\xff";
  for (const char letter : text)
    out += little ? std::string{letter, '\0'} : std::string{'\0', letter};
  return out;
}

std::string fault_of(const std::string& text) {
  try {
    load_init(text, "c.yaml");
  } catch (const Error& error) {
    std::string all = error.what() + error.remedy;
    for (const auto& finding : error.findings) all += finding.what + finding.remedy;
    return all;
  }
  return "";
}

}  // namespace

TEST_CASE("a file that Windows saved as UTF-16 is read like any other") {
  const bool little = GENERATE(true, false);
  CHECK(load_init(utf16(kText, little), "c.yaml").config.cluster.cluster_name == "rack-7");
}

TEST_CASE("lines may end with a carriage return alone") {
  std::string text(kText);
  std::ranges::replace(text, '\n', '\r');
  CHECK(load_init(text, "c.yaml").config.cluster.cluster_name == "rack-7");
}

TEST_CASE("what copying from a web page put into a file is named, with its line") {
  const std::string begin(kText);
  const auto [line, words] = GENERATE(Catch::Generators::table<std::string, std::string>(
      {{"```\n", "a code fence"},
       {"networking:\n\tpodSubnet: 10.244.0.0/16\n", "a tab"},
       {"networking:\n\xc2\xa0\xc2\xa0podSubnet: 10.244.0.0/16\n", "no-break space"}}));
  const auto fault = fault_of(begin + line);
  CHECK_THAT(fault, Catch::Contains(words) && Catch::Contains("c.yaml:"));
}

}  // namespace kcluster
