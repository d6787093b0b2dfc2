#include "report/fit_text.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <random>

#include "base/text.h"
#include "report/columns.h"

namespace kcluster {
namespace {

std::string letters_of(std::string text) {
  std::erase_if(text, [](char each) { return each == ' ' || each == '\n'; });
  std::ranges::sort(text);
  return text;
}

}  // namespace

TEST_CASE("a long cell continues within its column, and what follows the table stays whole") {
  const auto table = columns({{"STEP", "ACTION", "RESTARTS"},
                              {"1", "apply the add-on metrics-server with nine objects", "-"},
                              {"2", "upgrade", "kubelet"}});
  const std::string command = "try: kcluster apply --file a-very-long-name-of-a-file.yaml\n";
  CHECK(fit_text(table + command, 40) ==
        "STEP  ACTION                    RESTARTS\n"
        "1     apply the add-on          -\n"
        "      metrics-server with nine\n"
        "      objects\n"
        "2     upgrade                   kubelet\n" +
            command);
  CHECK(fit_text(table, 0) == table);
  CHECK(fit_text(table, 80) == table);
}

TEST_CASE("a remedy that is too long for its column stands whole below its row") {
  CHECK(fit_text("CHECK  RESULT\nClock  is off\n       try: `timedatectl set-ntp true`\n", 35) ==
        "CHECK  RESULT\nClock  is off\n  try: `timedatectl set-ntp true`\n");
}

TEST_CASE("a long setting continues with an indent") {
  CHECK(
      fit_text("settings that change:\n  ciphers: not set -> TLS_AES_128,TLS_AES_256,TLS_CHACHA\n",
               40) ==
      "settings that change:\n  ciphers: not set ->\n      TLS_AES_128,TLS_AES_256,TLS_CHACHA\n");
}

TEST_CASE("any table of up to six columns fits into 80, and loses no character") {
  std::mt19937 random(GENERATE(range(1U, 200U)));
  const auto count = 2 + random() % 5;
  Rows rows{std::vector<std::string>(count, "TITLE")};
  for (auto more = 1 + random() % 5; more > 0; --more) {
    auto& row = rows.emplace_back(count, "x");
    for (auto& cell : row)
      for (auto length = random() % 3 == 0 ? random() % 300 : random() % 12; length > 0; --length)
        cell += std::string("abcdefgh,/ ").substr(random() % 11, 1) + "z";
  }
  const auto table = columns(rows), fitted = fit_text(table, 80);
  CHECK(std::ranges::all_of(split(fitted, '\n'), [](auto& line) { return line.size() <= 80; }));
  CHECK(letters_of(fitted) == letters_of(table));
}

}  // namespace kcluster
