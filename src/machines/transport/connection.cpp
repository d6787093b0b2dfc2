#include "machines/transport/connection.h"

#include <thread>

#include "host/pause.h"
#include "machines/transport/protocol.h"

namespace kcluster {
namespace {

class DialogConnection : public Connection {
 public:
  explicit DialogConnection(std::unique_ptr<Dialog> dialog)
      : dialog_(std::move(dialog)), heartbeat_([this](const std::stop_token& stop) {
          while (pause_for(kHeartbeat, stop)) dialog_->send("\n");
        }) {}

  Json exchange(const Json& request, std::string& bytes, const Events& events) override {
    dialog_->send(message_line(request) + bytes);  // in one call, so that no heartbeat is between
    bytes.clear();
    while (const auto line = dialog_->receive()) {
      auto message = parse_json(*line);
      if (message.contains("bytes")) {
        auto piece = dialog_->receive(message["bytes"].get<std::size_t>());
        if (!piece) break;
        bytes = *std::move(piece);
      }
      if (message.contains("event"))
        events(message);
      else if (message.contains("result") || message.contains("error"))
        return message;
    }
    throw Unreachable(request.at("op") == "step" ? "the connection was lost; its step goes on there"
                                                 : "the connection was lost",
                      "run the same command again once the machine is reachable");
  }

 private:
  std::unique_ptr<Dialog> dialog_;
  std::jthread heartbeat_;  ///< last, so that it ends first
};

}  // namespace

std::unique_ptr<Connection> connection_over(std::unique_ptr<Dialog> dialog) {
  return std::make_unique<DialogConnection>(std::move(dialog));
}

}  // namespace kcluster
