#pragma once
#include <functional>
#include <map>
#include <string>

#include "tests/fleet/simulator/liar.h"
#include "tests/fleet/simulator/process.h"

namespace kcluster::simulated {

/// A kcluster that reaches the other machines. It logs its calls, and one of them may go wrong.
class DriverProcess : public Process {
 public:
  /// Once the machine has carried out `fatal_call`, `strike` is called. If that returns true the
  /// driver is killed: it gets no response, and sends nothing more.
  DriverProcess(Computer& computer, const std::string& user, Json fatal_call,
                std::function<bool()> strike, Json lies);

  std::unique_ptr<Connection> connect(const SshTarget& target,
                                      const std::function<void()>& responds) override;
  void show(const std::string& machine, const Json& event) override;

  /// "calls": each as [MACHINE, WHAT, NUMBER]. "progress": the events, each with its machine and
  /// with how many bytes had been printed. "struck": whether the fault has happened. "logins": each
  /// as [HOST, whether only a known host key will do]. "responses": as liar.h says.
  Json log() const;

 private:
  class Line;

  /// Returns it as the log has it. Throws Interrupted once the driver is killed.
  Json note_call(const std::string& machine, const Json& request);
  Json note_response(const Json& call, Json response, bool is_pretended);
  void strike();

  Json fatal_call_;
  std::function<bool()> strike_;
  Liar liar_;
  mutable std::mutex logging_;
  Json calls_ = Json::array(), progress_ = Json::array(), logins_ = Json::array(),
       responses_ = Json::array();
  std::map<std::pair<std::string, std::string>, unsigned> counts_;
  bool struck_ = false, killed_ = false;
};

}  // namespace kcluster::simulated
