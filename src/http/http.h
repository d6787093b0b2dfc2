#pragma once
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/secret.h"

namespace kcluster {

/// Who signs requests to an S3-compatible store, with AWS Signature Version 4.
struct AwsIdentity {
  std::string region, key_id;
  Secret secret_key;
  Secret session_token = {};  ///< only of temporary credentials
};

/// One TLS peer and who we are to it.
struct Endpoint {
  enum class Verify { yes, no };
  /// internet: through the proxy that the environment names, and redirects to https are followed.
  enum class Location { cluster, internet };
  std::string url;                 ///< "https://192.168.1.20:6443", no path, no trailing slash
  std::string authorities;         ///< PEM; empty with Verify::yes: the system's own
  std::string client_certificate;  ///< PEM; empty: none
  std::shared_ptr<const Secret> client_key;  ///< PEM
  std::shared_ptr<const Secret> token;       ///< bearer
  Verify verify = Verify::yes;
  std::string server_name;         ///< checked instead of the URL's host when not empty
  std::chrono::milliseconds timeout{10000};
  std::size_t largest_body = 64u << 20;  ///< bytes; a longer answer is an Error
  Location location = Location::cluster;
  std::shared_ptr<const AwsIdentity> aws = {};  ///< with it, no redirect is followed
  std::chrono::seconds stall{0};  ///< a request times out once no byte moves for so long; 0: never
  std::shared_ptr<const Secret> proxy = {};  ///< a URL, instead of the environment's or none
  /// The part of `timeout` for the name lookup, a proxy's tunnel and the handshakes. Unset: 5 s in
  /// the cluster, where another machine may respond instead; 30 s for the internet or a proxy.
  std::optional<std::chrono::milliseconds> connect_timeout = {};
  /// No request is sent. The response has the status 200, and the server's certificates as PEM.
  bool only_handshake = false;

  bool operator==(const Endpoint&) const = default;  ///< secrets by their address
};

struct Request {
  std::string method = "GET";      ///< GET POST PUT PATCH DELETE
  std::string path;                ///< with query
  std::string body;
  std::string content_type = "application/json";
  Secrecy secrecy = Secrecy::open; ///< of the body
  /// Asks for a WebSocket of this subprotocol and only listens: the response's body is the frames
  /// that the server sent until it closed the connection.
  std::string websocket = {};
  std::string accept = {};  ///< media types; "": JSON
  /// For a response that keeps coming: if its status is 200, its body goes here piece by piece
  /// instead of into the Response. An empty piece comes about once a second. What it throws ends
  /// the request and is passed on.
  std::function<void(std::string_view piece)> stream = {};
  std::vector<std::string> headers = {};  ///< further ones, as "Name: value"
  /// With `stream`: it gets the body from this byte on, also from a server that ignores ranges. The
  /// status may then be 206.
  std::uint64_t offset = 0;
};

struct Response {
  int status = 0;
  std::string body;
  /// With lower-case names. After a redirect to another origin, it has no www-authenticate.
  std::map<std::string, std::string> headers;
  std::string moved_to = {};  ///< the URL that has answered, if that is at another origin
  bool ok() const { return status >= 200 && status < 300; }
};

/// One peer. An answer, even 409, is a Response; no answer is Silence; a bad certificate is an Error.
/// May be used from many threads at once. Bodies are bounded.
class Http {
 public:
  virtual ~Http() = default;
  virtual Response get(const std::string& path) const = 0;
  virtual Response send(const Request& request) = 0;
};

}  // namespace kcluster
