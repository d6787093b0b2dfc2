#include "machines/remote.h"

#include <fmt/format.h>
#include <algorithm>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "diagnosis/mask.h"
#include "host/pause.h"
#include "machines/login.h"
#include "machines/protocol.h"

namespace kcluster {
namespace {

constexpr std::size_t kLastWords = 2000;  // characters of a foreign program's output

Outcome outcome_of(const Json& result) {
  return {result.at("exit"), result.at("out"), result.at("err")};
}

Json api_request(const Request& request, Millis timeout) {
  return {{"method", request.method},       {"path", request.path},
          {"body", request.body},           {"type", request.content_type},
          {"websocket", request.websocket}, {"accept", request.accept},
          {"timeout", timeout.count()}};
}

class RemoteApi : public Http {
 public:
  RemoteApi(Remote& remote, Millis timeout) : remote_(remote), timeout_(timeout) {}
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

void beat(const std::stop_token& stop, Dialog* dialog) {
  while (pause_for(kHeartbeat, stop)) dialog->send("\n");
}

}  // namespace

void require_success(const Outcome& outcome) {
  if (outcome.exit == 0) return;
  constexpr std::string_view kError = "\nerror: ", kTry = "\n  try: ";
  auto text = "\n" + mask_text(trim(outcome.err));
  const auto error = text.rfind(kError);
  if (error == text.npos)
    throw Error(fmt::format("exit code {}:{}", outcome.exit,
                            text.substr(text.size() - std::min(text.size(), kLastWords))));
  text.erase(0, error + kError.size());
  const auto remedy = text.rfind(kTry);
  if (text.find("--ignore-preflight-errors", remedy) != text.npos)
    throw Error(text.substr(0, remedy), kIgnoreInFile);
  throw Error(text.substr(0, remedy), remedy == text.npos ? "" : text.substr(remedy + kTry.size()));
}

Remote::Remote(std::unique_ptr<Dialog> dialog, std::function<void(const Json&)> events)
    : dialog_(std::move(dialog)), events_(std::move(events)), heartbeat_(beat, dialog_.get()) {}

Json Remote::call(const std::string& operation, Json request) {
  std::string none;
  return exchange(operation, std::move(request), none);
}

Json Remote::exchange(const std::string& operation, Json request, std::string& bytes) {
  const std::lock_guard held(calling_);
  request["op"] = operation;
  if (!bytes.empty()) request["bytes"] = bytes.size();
  dialog_->send(message_line(request) + bytes);  // in one call, so that no heartbeat comes between
  bytes.clear();
  while (const auto line = dialog_->receive()) {
    auto message = Json::parse(*line, nullptr, false);
    if (message.contains("bytes")) {
      auto piece = dialog_->receive(message["bytes"].get<std::size_t>());
      if (!piece) break;
      bytes = *std::move(piece);
    }
    if (message.contains("result")) return std::move(message["result"]);
    if (message.contains("event")) events_(message);
    if (value_in(message, "/silence") == true)
      throw Silence(string_in(message, "/error"), string_in(message, "/remedy"));
    if (message.contains("error"))
      throw Error(string_in(message, "/error"), string_in(message, "/remedy"));
  }
  throw Unreachable(operation == "step" ? "the connection was lost; its step goes on there"
                                        : "the connection was lost",
                    "run the same command again once the machine is reachable");
}

MachineFacts Remote::facts() { return call("facts"); }

Outcome Remote::run(const std::vector<std::string>& argv, std::string_view input) {
  return outcome_of(call("run", {{"argv", argv}, {"input", base64(input)}}));
}

Json Remote::query(std::vector<std::string> words, std::string_view input) {
  words.insert(words.begin(), "kcluster");
  words.emplace_back("--output=json");
  const auto outcome = run(words, input);
  if (auto result = Json::parse(outcome.out, nullptr, false); result.is_object()) return result;
  require_success(outcome);
  throw Error("`" + join(words, " ") + "` printed no result", "run it on that machine");
}

std::string Remote::step(const std::string& summary, const std::vector<std::string>& argv,
                         std::string_view input) {
  auto outcome =
      outcome_of(call("step", {{"summary", summary}, {"argv", argv}, {"input", base64(input)}}));
  require_success(outcome);
  return std::move(outcome.out);
}

void Remote::begin_step(const std::string& summary, const std::vector<std::string>& argv) {
  call("step-begin", {{"summary", summary}, {"argv", argv}});
}

void Remote::end_step() { require_success(outcome_of(call("step-end"))); }

std::string Remote::read(const std::string& path) { return run({"cat", "--", path}).out; }

void Remote::upload(const FileBytes& file, const std::string& path) {
  const auto write = [&](std::string_view piece) {
    std::string bytes(piece);
    exchange("write", {{"path", path}}, bytes);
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

std::shared_ptr<Http> Remote::api(Millis timeout) {
  return std::make_shared<RemoteApi>(*this, timeout);
}

/// Each response follows as bytes, since an object may have megabytes and a line is limited.
std::vector<Response> Remote::send_to_api(const std::vector<Request>& requests) {
  constexpr std::size_t kAtOnce = 64;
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
