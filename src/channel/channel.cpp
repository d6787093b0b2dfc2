#include "channel/channel.h"

#include <grpc/support/log.h>
#include <openssl/crypto.h>

#include <algorithm>

#include "channel/open_call.h"

namespace kcluster {
namespace {

using std::chrono::milliseconds;
using Operation = OpenCall::Operation;

constexpr int kRetry = 100;         // ms until a peer that was away is tried again
constexpr int kLongestRetry = 200;  // ms

// gRPC does not join its threads, so they may still use OpenSSL while the program exits. OpenSSL
// must therefore not free its state at exit, and only its very first call can ask for that.
const int kOpenSslOutlivesThreads = OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, nullptr);

grpc::ChannelArguments arguments_of(const ChannelOptions& options) {
  const auto connecting = std::max<std::int64_t>(options.endpoint.timeout.count(), kRetry);
  grpc::ChannelArguments made;
  made.SetMaxReceiveMessageSize(static_cast<int>(options.largest_answer));
  made.SetInt(GRPC_ARG_MIN_RECONNECT_BACKOFF_MS, static_cast<int>(connecting));  // of one attempt
  made.SetInt(GRPC_ARG_INITIAL_RECONNECT_BACKOFF_MS, kRetry);
  made.SetInt(GRPC_ARG_MAX_RECONNECT_BACKOFF_MS, kLongestRetry);
  made.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);
  made.SetInt(GRPC_ARG_SERVICE_CONFIG_DISABLE_RESOLUTION, 1);
  made.SetInt(GRPC_ARG_USE_LOCAL_SUBCHANNEL_POOL, 1);  // a new channel forgets old failures
  // Without this probe, a connection carries 64 KiB per round trip, whatever else is set. With it,
  // the window grows without limit, and a peer that sends as fast as gRPC reads fills the memory.
  made.SetInt(GRPC_ARG_HTTP2_BDP_PROBE, options.remote ? 1 : 0);
  return made;
}

std::string target_of(const ChannelOptions& options) {
  if (!options.socket.empty()) return "unix:" + options.socket;
  const auto& url = options.endpoint.url;
  return "dns:///" + url.substr(url.find("://") + 3);
}

std::shared_ptr<grpc::ChannelCredentials> credentials_of(const ChannelOptions& options) {
  const auto& endpoint = options.endpoint;
  if (!endpoint.url.starts_with("https:")) return grpc::InsecureChannelCredentials();
  grpc::SslCredentialsOptions made;
  made.pem_root_certs = endpoint.authorities;
  made.pem_cert_chain = endpoint.client_certificate;
  if (endpoint.client_key) made.pem_private_key = endpoint.client_key->reveal();
  return grpc::SslCredentials(made);
}

/// "failed to connect to all addresses; last error: UNKNOWN: unix:/run/x.sock: No such file":
/// the cause alone.
CallStatus plain(CallStatus status) {
  constexpr std::string_view last = "last error: ";
  const auto found = status.message.rfind(last);
  if (status.code != CallStatus::Code::unavailable || found == std::string::npos) return status;
  status.message.erase(0, found + last.size());
  const auto code = status.message.find(": ");  // "UNKNOWN", of the library's own making
  const auto is_upper = [](char c) { return (c >= 'A' && c <= 'Z') || c == '_'; };
  if (code != std::string::npos && std::ranges::all_of(status.message.substr(0, code), is_upper))
    status.message.erase(0, code + 2);
  return status;
}

}  // namespace

Channel::Channel(const ChannelOptions& options, std::stop_token stop) : stop_(std::move(stop)) {
  gpr_set_log_function([](gpr_log_func_args*) {});  // a call's status says what went wrong
  insides_ = std::make_shared<Insides>();
  insides_->metadata = options.metadata;
  insides_->connect = [target = target_of(options), credentials = credentials_of(options),
                       arguments = arguments_of(options)] {
    return grpc::CreateCustomChannel(target, credentials, arguments);
  };
}

CallStatus Channel::call(const char* path, const std::string& asked, std::string& answer,
                         milliseconds limit) const {
  OpenCall call(*insides_, path, {limit, {}}, stop_);
  bool answered = false;
  if (call.ask(asked)) {
    call.read();
    answered = call.await(Operation::read);
  }
  if (answered) answer = call.message();
  auto status = call.finish();
  if (status.ok() && !answered) return {CallStatus::Code::internal, "its answer is missing"};
  return plain(std::move(status));
}

// it is answered while it is written
CallStatus Channel::upload(const char* path, const Next& next, std::string& last,
                           milliseconds idle) const {
  OpenCall call(*insides_, path, {{}, idle}, stop_);
  if (!call.await(Operation::start)) return plain(call.finish());
  const auto write_next = [&] {
    if (const auto message = next())
      call.write(*message);
    else
      call.end_writing();
  };
  call.read();
  write_next();
  for (;;) {
    const auto [operation, done] = call.next_event();
    if (operation == Operation::read && !done) return plain(call.finish());
    if (operation == Operation::read) {
      last = call.message();
      call.read();
    }
    if (operation == Operation::write && done) write_next();
  }
}

struct Incoming::Insides {
  Insides(const Channel::Insides& channel, const char* path, const std::string& asked,
          milliseconds idle, const std::stop_token& stop)
      : call(channel, path, {{}, idle}, stop), open(call.ask(asked)) {}
  OpenCall call;
  bool open;  ///< more may come
};

Incoming::Incoming(std::unique_ptr<Insides> insides) : insides_(std::move(insides)) {}
Incoming::Incoming(Incoming&&) noexcept = default;
Incoming::~Incoming() = default;

std::optional<std::string> Incoming::next() {
  auto& [call, open] = *insides_;
  if (!open) return std::nullopt;
  call.read();
  open = call.await(Operation::read);
  if (!open) return std::nullopt;
  return call.message();
}

CallStatus Incoming::finish() {
  while (next()) continue;
  return plain(insides_->call.finish());
}

Incoming Channel::stream(const char* path, const std::string& asked, milliseconds idle) const {
  return Incoming(std::make_unique<Incoming::Insides>(*insides_, path, asked, idle, stop_));
}

}  // namespace kcluster
