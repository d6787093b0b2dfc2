#include "phases/backup/copy/patient_http.h"

#include <utility>

#include "base/json_in.h"
#include "host/await.h"
#include "phases/backup/copy/failures.h"

namespace kcluster {
namespace {

class PatientHttp : public Http {
 public:
  PatientHttp(std::shared_ptr<Http> server, const Clock& clock, Millis patience,
              std::function<void()> check)
      : server_(std::move(server)), clock_(clock), check_(std::move(check)), left_(patience) {}

  Response get(const std::string& path) const override {
    return repeat([&] { return server_->get(path); });
  }
  Response send(const Request& request) override {
    return repeat([&] { return server_->send(request); });
  }

 private:
  static bool says_try_again(const Response& response) {
    return response.status == 429 || response.status == 503 || response.status == 504;
  }

  Response repeat(const std::function<Response()>& request) const {
    for (;;) {
      check_();
      const auto began = clock_.now();
      std::string why;
      try {
        auto response = request();
        if (!response.ok()) check_();
        if (!says_try_again(response)) return response;
        why = std::to_string(response.status) + " " +
              string_in(parse_json(response.body), "/message");
      } catch (const Silence& silence) {
        check_();
        why = silence.what();
      }
      if (left_ <= Millis(0))
        throw CopyIsSlow("the copy's API server did not serve the request in time: " + why,
                         "run the command again when this node is less busy");
      pause(clock_, Seconds(1));
      left_ -= std::chrono::ceil<Millis>(clock_.now() - began);
    }
  }

  std::shared_ptr<Http> server_;
  const Clock& clock_;
  std::function<void()> check_;
  mutable Millis left_;
};

}  // namespace

std::shared_ptr<Http> patient_http(std::shared_ptr<Http> server, const Clock& clock,
                                   Millis patience, std::function<void()> check) {
  return std::make_shared<PatientHttp>(std::move(server), clock, patience, std::move(check));
}

}  // namespace kcluster
