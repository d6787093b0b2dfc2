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

agent::ApiRequest api_request(const Request& request, Millis timeout) {
  return {request.method,    request.path,   request.body,   request.content_type,
          request.websocket, request.accept, timeout.count()};
}

agent::LaunchRequest launch_request(const NodeCommand& command, const std::string& summary = {}) {
  Remote::Words argv{"kcluster", "--progress=json"};
  argv.insert(argv.end(), command.words.begin(), command.words.end());
  if (command.prints_json) argv.emplace_back("--output=json");
  return {argv, command.input ? std::string(command.input->reveal()) : "", summary};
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
    auto [status, body] = remote_.call(agent::api, api_request(request, timeout_));
    return {status, std::move(body)};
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

Error Remote::invalid_result(std::string_view operation) {
  return Error(fmt::format("its agent sent an invalid result for \"{}\"", operation),
               "run the same command again; if that does not help, check that machine");
}

agent::LaunchRequest Remote::with_packages(agent::LaunchRequest request) {
  const std::lock_guard held(calling_);
  request.packages = packages_;
  return request;
}

Json Remote::exchange(std::string_view operation, Json request, std::string& bytes) {
  const std::lock_guard held(calling_);
  request["op"] = operation;
  if (!bytes.empty()) request["bytes"] = bytes.size();
  auto response = connection_->exchange(request, bytes, events_);
  cut_messages(response);
  if (response.contains("result")) return std::move(response["result"]);
  if (value_in(response, "/silence") == true)
    throw Silence(string_in(response, "/error"), string_in(response, "/remedy"));
  throw Error(string_in(response, "/error"), string_in(response, "/remedy"));
}

void Remote::lock(const std::string& who) {
  try {
    call(agent::lock, {who});
  } catch (const Error& error) {
    // The agent's error is the content of the lock file.
    if (auto holder = parse_fleet_lock_note(error.what())) throw Locked(error, *std::move(holder));
    throw;
  }
}

void Remote::announce_leftovers() { call(agent::announce_leftovers); }
void Remote::attach() { call(agent::attach); }
void Remote::record(const HistoryEntry& run) { call(agent::record, {run}); }
MachineFacts Remote::facts() { return call(agent::facts); }

Time Remote::now() {
  constexpr Millis kLatest = std::chrono::years(200);  // a Time holds little more
  return Time(std::clamp(Millis(call(agent::time)), Millis(0), kLatest));
}

Ending Remote::run_program(const Words& argv, std::string_view input) {
  return call(agent::run, with_packages({argv, std::string(input)}));
}

void Remote::run(const NodeCommand& command, const Tell& warn) {
  const Ending ending = call(agent::run, with_packages(launch_request(command)));
  for (const auto& line : split(ending.err, '\n'))
    if (const auto event = parse_json(line); string_in(event, "/event") == "warning")
      tell(warn, {Event::Kind::warning, string_in(event, "/subject"), string_in(event, "/text")});
  require_success(ending);
}

Json Remote::query(const NodeCommand& command) {
  const Ending ending = call(agent::run, with_packages(launch_request(command)));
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
  require_success(call(agent::step, with_packages({.argv = argv, .summary = summary})));
}

Json Remote::step(const std::string& summary, const NodeCommand& command) {
  const Ending ending = call(agent::step, with_packages(launch_request(command, summary)));
  require_success(ending);
  return command.prints_json ? parse_json(ending.out) : Json();
}

void Remote::begin_step(const std::string& summary, const NodeCommand& command) {
  call(agent::begin_step, with_packages(launch_request(command, summary)));
}

bool Remote::is_step_running() { return call(agent::is_step_running); }
void Remote::end_step() { require_success(call(agent::end_step)); }

std::string Remote::read(const std::string& path) {
  std::string text;
  call(agent::read_whole, {path}, text);
  return text;
}

bool Remote::has(const std::string& path) { return call(agent::has, {path}); }
Remote::Words Remote::list(const std::string& directory) { return call(agent::list, {directory}); }
void Remote::remove(const Words& paths) { call(agent::remove, {paths}); }
void Remote::make_directory(const std::string& path) { call(agent::make_directory, {path}); }
Path Remote::spool() { return call(agent::spool); }
Remote::Words Remote::journal(const std::string& unit) { return call(agent::journal, {unit}); }

void Remote::install_kcluster(const std::string& path) { call(agent::install, {path}); }

void Remote::use_packages(const Path& directory) {
  const std::lock_guard held(calling_);
  packages_ = directory;
}

std::optional<FileSetPreview> Remote::preview_files(const FileSet& set, bool even_if_current) {
  auto preview = call(agent::preview_files, {set});
  if (!preview.due && !even_if_current) return std::nullopt;
  return preview;
}

void Remote::write_files(const FileSet& set) { call(agent::write_files, {set}); }

std::vector<TcpTarget> Remote::blocked(const std::vector<TcpTarget>& targets) {
  return call(agent::blocked_targets, {targets});
}

Remote::Words Remote::responding(const Words& urls, const std::string& ca) {
  return call(agent::responding, {urls, ca});
}

void Remote::prepare_reboot() { call(agent::prepare_reboot); }

void Remote::check_quorum() { call(agent::check_quorum); }

void Remote::upload(const FileBytes& file, const std::string& path) {
  std::uint64_t offset = 0;
  const auto write = [&](std::string_view piece) {
    std::string bytes(piece);
    call(agent::write_piece, {path, offset}, bytes);
    offset += piece.size();
  };
  read_pieces(file, 0, file.size(), write);
  write("");
}

void Remote::download(const std::string& path, const std::function<void(std::string_view)>& take) {
  for (std::uint64_t offset = 0;; offset += kTransferPiece) {
    std::string piece;
    call(agent::read_piece, {path, offset}, piece);
    take(piece);
    if (piece.size() < kTransferPiece) return;
  }
}

std::shared_ptr<Http> Remote::api(Millis timeout) { return std::make_shared<Api>(*this, timeout); }

std::vector<Response> Remote::send_to_api(const std::vector<Request>& requests) {
  constexpr std::size_t kAtOnce = 256;
  constexpr Millis kTimeout = Seconds(35);  // an admission webhook may take 30 s
  std::vector<Response> responses;
  for (std::size_t first = 0; first < requests.size(); first += kAtOnce) {
    agent::ApiBatch batch;
    for (auto i = first; i < std::min(first + kAtOnce, requests.size()); ++i)
      batch.requests.push_back(api_request(requests[i], kTimeout));
    std::string bodies;
    std::size_t offset = 0;
    for (const auto& each : call(agent::api_batch, batch, bodies)) {
      responses.push_back({each.status, bodies.substr(offset, each.size)});
      offset += responses.back().body.size();
    }
  }
  return responses;
}

}  // namespace kcluster
