#include <algorithm>
#include <array>

#include "base/json_in.h"
#include "base/text.h"
#include "config/duration.h"
#include "config/machines_reader.h"
#include "config/take.h"

namespace kcluster {
namespace {

class MonitorDecoder : MachinesReader {
 public:
  using MachinesReader::MachinesReader;

  void decode() {
    take::boolean(yaml_.root, "monitor", file_.monitors);
    if (!value_in(yaml_.root, "/notify").is_object()) return;
    auto& notify = file_.notify.emplace();
    auto& saved = file_.setup.written["notify"] = yaml_.root["notify"];
    secret_url("url", "KCLUSTER_NOTIFY_URL", notify.url, saved);
    secret_url("heartbeat", "KCLUSTER_HEARTBEAT_URL", notify.heartbeat, saved);
    notify.command = at("/notify/command");
    notify.format = at("/notify/format");
    if (const auto& format = notify.format;
        !format.empty() && format != "slack" && format != "ntfy" && format != "json")
      invalid("/notify/format", "format", "use slack, ntfy or json");
    delay(notify);
    if (!notify.url.is_given() && !notify.heartbeat.is_given() && notify.command.empty() &&
        !faults_.broken())
      faults_.error(yaml_, "/notify", "says nowhere to send to",
                    "add url, urlFile, urlEnv, command or heartbeat");
    if (file_.monitors == false)
      faults_.error(yaml_, "/monitor", "is false, but the monitor sends the messages of notify",
                    "remove one of them");
  }

 private:
  /// It never quotes the URL. The keys that the cluster keeps name a variable in its place.
  void secret_url(const std::string& key, const char* variable, SecretUrl& url, Json& saved) {
    const auto pointer = "/notify/" + key;
    const std::string written(trim(at(pointer)));
    url.file = local_file(pointer + "File");
    url.variable = at(pointer + "Env");
    if (std::ranges::count(std::array{written, url.file, url.variable}, "") < 2)
      faults_.error(yaml_, "/notify",
                    "has more than one of " + key + ", " + key + "File and " + key + "Env",
                    "keep one of them");
    if (written.empty()) return;
    if (!is_web_url(written))
      faults_.error(yaml_, pointer, "is not an http or https URL", "paste the whole URL");
    url.value = std::make_shared<const Secret>(written);
    saved.erase(key);
    saved[key + "Env"] = variable;
  }

  void delay(NotifySettings& notify) {
    const auto text = at("/notify/delay");
    const auto span = parse_duration(text);
    if (span && *span >= Duration(0))
      notify.delay = std::chrono::floor<std::chrono::seconds>(*span);
    else if (!text.empty())
      invalid("/notify/delay", "duration", "use one such as 5m or 0s");
  }
};

}  // namespace

bool is_web_url(std::string_view url) {
  const auto host = url.find("://") + 3;
  return (url.starts_with("https://") || url.starts_with("http://")) && host < url.size() &&
         url[host] != '/' && std::ranges::all_of(url, [](char each) { return each > ' '; });
}

void decode_monitor(const YamlDocument& yaml, MachinesFile& file, Faults& faults) {
  MonitorDecoder(yaml, file, faults).decode();
}

}  // namespace kcluster
