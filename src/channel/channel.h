#pragma once
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "channel/rpc.h"
#include "channel/status.h"
#include "http/http.h"

namespace kcluster {

/// Where a channel leads and what it takes.
struct ChannelOptions {
  Endpoint endpoint;   ///< its timeout: of one attempt to connect
  std::string socket;  ///< path of a unix socket; "": the endpoint's URL says where
  std::size_t largest_answer = 4u << 20;  ///< bytes of one message
  std::vector<std::pair<std::string, std::string>>
      metadata;  ///< of every call; names in lower case
  bool remote = false;  ///< the peer is on another machine
};

/// A call whose answers are read one by one. Cancelled when it goes before its end.
class Incoming {
 public:
  struct Insides;
  explicit Incoming(std::unique_ptr<Insides> insides);
  Incoming(Incoming&&) noexcept;
  ~Incoming();

  /// The next message's bytes; none: the call has ended, and finish() says how.
  std::optional<std::string> next();
  CallStatus finish();

 private:
  std::unique_ptr<Insides> insides_;
};

/// gRPC to one peer, without proxies, with deadlines and a stop. Opens nothing yet; a peer that
/// comes back is seen again within a fraction of a second. May be used from many threads. What a
/// bad status means is for the ports to say.
class Channel {
 public:
  Channel(const ChannelOptions& options, std::stop_token stop);

  const std::stop_token& stop() const { return stop_; }

  /// A call with one answer.
  template <class Asked, class Answer>
  CallStatus call(const Rpc<Asked, Answer>& rpc, const Asked& asked, Answer& answer,
                  std::chrono::milliseconds limit) const {
    std::string bytes;
    return parsed(call(rpc.path, asked.SerializeAsString(), bytes, limit), bytes, answer);
  }

  /// A call whose messages come from `next`, one after another until there is none; what it throws
  /// ends the call. The last of its answers is kept. Idle: how long nothing may happen.
  template <class Asked, class Answer>
  CallStatus upload(const Rpc<Asked, Answer>& rpc,
                    const std::function<std::optional<Asked>()>& next, Answer& last,
                    std::chrono::milliseconds idle) const {
    std::string bytes;
    const auto serialized = [&next]() -> std::optional<std::string> {
      const auto message = next();
      if (!message) return std::nullopt;
      return message->SerializeAsString();
    };
    return parsed(upload(rpc.path, serialized, bytes, idle), bytes, last);
  }

  /// A call with many answers; each may take that long. See Stream.
  Incoming stream(const char* path, const std::string& asked, std::chrono::milliseconds idle) const;

  struct Insides;

 private:
  using Next = std::function<std::optional<std::string>()>;
  CallStatus call(const char* path, const std::string& asked, std::string& answer,
                  std::chrono::milliseconds limit) const;
  CallStatus upload(const char* path, const Next& next, std::string& last,
                    std::chrono::milliseconds idle) const;

  template <class Answer>
  static CallStatus parsed(CallStatus status, const std::string& bytes, Answer& answer) {
    if (status.ok() && !answer.ParseFromString(bytes))
      return {CallStatus::Code::internal, "its answer cannot be read"};
    return status;
  }

  std::stop_token stop_;
  std::shared_ptr<Insides> insides_;
};

}  // namespace kcluster
