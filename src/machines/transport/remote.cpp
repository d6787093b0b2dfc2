#include "machines/transport/remote.h"

#include <fmt/format.h>
#include <algorithm>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "diagnosis/mask.h"

namespace kcluster {
namespace {

constexpr std::size_t kLastWords = 2000;  // characters of a foreign program's output

Json api_request(const Request& request, Millis timeout) {
  return {{"method", request.method},       {"path", request.path},
          {"body", request.body},           {"type", request.content_type},
          {"websocket", request.websocket}, {"accept", request.accept},
          {"timeout", timeout.count()}};
}

Json launch_request(const NodeCommand& command) {
  Remote::Words argv{"kcluster", "--progress=json"};
  argv.insert(argv.end(), command.words.begin(), command.words.end());
  if (command.prints_json) argv.emplace_back("--output=json");
  return {{"argv", argv}, {"input", command.input ? base64(command.input->reveal()) : ""}};
}

Json step_request(const std::string& summary, const NodeCommand& command) {
  auto request = launch_request(command);
  request["summary"] = summary;
  return request;
}

/// A machine decides how long they are, but they are split into lines, masked and printed here.
/// The agent itself keeps no more of a program's output.
void cut_messages(Json& response) {
  static constexpr std::size_t kLongestMessage = 4 << 20;
  const auto cut = [](Json& object) {
    for (const char* key : {"err", "error", "remedy"})
      if (object.contains(key) && object[key].is_string()) {
        auto& text = object[key].get_ref<std::string&>();
        text.resize(std::min(text.size(), kLongestMessage));
      }
  };
  cut(response);
  if (response.contains("result")) cut(response["result"]);
}

}  // namespace

class Remote::Api : public Http {
 public:
  Api(Remote& remote, Millis timeout) : remote_(remote), timeout_(timeout) {}
  Response get(const std::string& path) const override { return forward({"GET", path}); }
  Response send(const Request& request) override { return forward(request); }

 private:
  Response forward(const Request& request) const {
    const auto result = remote_.call("api", api_request(request, timeout_));
    return {result.at("status"), result.at("body")};
  }

  Remote& remote_;
  Millis timeout_;
};

void require_success(const Ending& ending) {
  if (ending.exit == 0) return;
  if (!ending.error.empty()) throw Error(mask_text(ending.error), mask_text(ending.remedy));
  const auto text = "\n" + mask_text(trim(ending.err));
  throw Error(fmt::format("exit code {}:{}", ending.exit,
                          text.substr(text.size() - std::min(text.size(), kLastWords))));
}

Remote::Remote(std::unique_ptr<Connection> connection, Connection::Events events)
    : connection_(std::move(connection)), events_(std::move(events)) {}

Json Remote::call(const std::string& operation, Json request) {
  std::string none;
  return exchange(operation, std::move(request), none);
}

Json Remote::exchange(const std::string& operation, Json request, std::string& bytes) {
  const std::lock_guard held(calling_);
  request["op"] = operation;
  if (!packages_.empty() && request.contains("argv")) request["packages"] = packages_;
  if (!bytes.empty()) request["bytes"] = bytes.size();
  auto response = connection_->exchange(request, bytes, events_);
  cut_messages(response);
  if (response.contains("result")) return std::move(response["result"]);
  if (value_in(response, "/silence") == true)
    throw Silence(string_in(response, "/error"), string_in(response, "/remedy"));
  throw Error(string_in(response, "/error"), string_in(response, "/remedy"));
}

void Remote::lock(const std::string& who) { call("lock", {{"who", who}}); }
void Remote::announce_leftovers() { call("leftovers"); }
void Remote::attach() { call("attach"); }
void Remote::record(const HistoryEntry& run) { call("record", {{"run", history_document(run)}}); }
MachineFacts Remote::facts() { return call("facts"); }

Time Remote::now() {
  constexpr Millis kLatest = std::chrono::years(200);  // a Time holds little more
  return Time(std::clamp(Millis(call("time").get<std::int64_t>()), Millis(0), kLatest));
}

Ending Remote::run_program(const Words& argv, std::string_view input) {
  return call("run", {{"argv", argv}, {"input", base64(input)}});
}

void Remote::run(const NodeCommand& command, const Tell& warn) {
  const Ending ending = call("run", launch_request(command));
  for (const auto& line : split(ending.err, '\n'))
    if (const auto event = parse_json(line); string_in(event, "/event") == "warning")
      tell(warn, {Event::Kind::warning, string_in(event, "/subject"), string_in(event, "/text")});
  require_success(ending);
}

Json Remote::query(const NodeCommand& command) {
  const Ending ending = call("run", launch_request(command));
  if (auto result = parse_json(ending.out); result.is_object()) return result;
  require_success(ending);
  throw Error("`kcluster " + join(command.words, " ") + "` printed no result",
              "run it on that machine");
}

Ending Remote::relay(Words words) {
  words.insert(words.begin(), "kcluster");
  return run_program(words);
}

void Remote::step_of_program(const std::string& summary, const Words& argv) {
  require_success(call("step", {{"summary", summary}, {"argv", argv}}));
}

Json Remote::step(const std::string& summary, const NodeCommand& command) {
  const Ending ending = call("step", step_request(summary, command));
  require_success(ending);
  return command.prints_json ? parse_json(ending.out) : Json();
}

void Remote::begin_step(const std::string& summary, const NodeCommand& command) {
  call("step-begin", step_request(summary, command));
}

bool Remote::is_step_running() { return call("step-running"); }
void Remote::end_step() { require_success(call("step-end")); }

std::string Remote::read(const std::string& path) {
  std::string text;
  exchange("read-whole", {{"path", path}}, text);
  return text;
}

bool Remote::has(const std::string& path) { return call("has", {{"path", path}}); }
Remote::Words Remote::list(const std::string& directory) {
  return call("list", {{"path", directory}});
}
void Remote::remove(const Words& paths) { call("remove", {{"paths", paths}}); }
void Remote::make_directory(const std::string& path) { call("make-directory", {{"path", path}}); }
Path Remote::spool() { return call("spool").get<std::string>(); }
Remote::Words Remote::journal(const std::string& unit) { return call("journal", {{"unit", unit}}); }

void Remote::install_kcluster(const std::string& path) { call("install", {{"program", path}}); }

void Remote::use_packages(const Path& directory) {
  const std::lock_guard held(calling_);
  packages_ = directory;
}

std::optional<FileSetPreview> Remote::preview_files(const FileSet& set, bool even_if_current) {
  const auto preview = call("preview-files", {{"set", file_set_document(set)}});
  if (preview.at("due") != true && !even_if_current) return std::nullopt;
  return preview.get<FileSetPreview>();
}

void Remote::write_files(const FileSet& set) {
  call("write-files", {{"set", file_set_document(set)}});
}

std::vector<TcpTarget> Remote::blocked(const std::vector<TcpTarget>& targets) {
  return call("probe", {{"targets", targets}});
}

Json Remote::fetch(const Fetch& request) {
  Json sent{{"url", request.url},
            {"path", request.path},
            {"ca", request.ca},
            {"accept", request.accept},
            {"headers", request.headers}};
  if (request.proxy) sent["proxy"] = request.proxy->reveal();
  return call("fetch", sent);
}

Remote::Words Remote::responding(const Words& urls, const std::string& ca) {
  return call("responding", {{"urls", urls}, {"ca", ca}});
}

void Remote::prepare_reboot() { call("prepare-reboot"); }

void Remote::check_quorum() { call("check-quorum"); }
void Remote::upload(const FileBytes& file, const std::string& path) {
  std::uint64_t offset = 0;
  const auto write = [&](std::string_view piece) {
    std::string bytes(piece);
    exchange("write", {{"path", path}, {"offset", offset}}, bytes);
    offset += piece.size();
  };
  read_pieces(file, 0, file.size(), write);
  write("");
}

void Remote::download(const std::string& path, const std::function<void(std::string_view)>& take) {
  for (std::uint64_t offset = 0;; offset += kTransferPiece) {
    std::string piece;
    exchange("read", {{"path", path}, {"offset", offset}}, piece);
    take(piece);
    if (piece.size() < kTransferPiece) return;
  }
}

std::shared_ptr<Http> Remote::api(Millis timeout) { return std::make_shared<Api>(*this, timeout); }

/// Each response follows as bytes, since an object may have megabytes and a line is limited.
std::vector<Response> Remote::send_to_api(const std::vector<Request>& requests) {
  constexpr std::size_t kAtOnce = 256;
  constexpr Millis kTimeout = Seconds(35);  // an admission webhook may take 30 s
  std::vector<Response> responses;
  for (std::size_t first = 0; first < requests.size(); first += kAtOnce) {
    Json batch = Json::array();
    for (auto i = first; i < std::min(first + kAtOnce, requests.size()); ++i)
      batch.push_back(api_request(requests[i], kTimeout));
    std::string bodies;
    std::size_t offset = 0;
    for (const auto& each : exchange("api-batch", {{"requests", batch}}, bodies)) {
      responses.push_back({each.at("status"), bodies.substr(offset, each.at("size"))});
      offset += responses.back().body.size();
    }
  }
  return responses;
}

}  // namespace kcluster
