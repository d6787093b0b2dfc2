#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/event.h"
#include "base/report.h"
#include "cri/cri.h"
#include "cri/image_store.h"
#include "etcd/etcd.h"
#include "host/clock.h"
#include "host/files.h"
#include "host/system.h"
#include "http/http.h"
#include "ports/read_ports.h"

namespace kcluster {

/// Everything a row of phases may reach, stacked in one place (workflow/runner.cpp).
/// Rows hand on only what their function needs.
struct Ports {
  Files& files;
  System& system;
  const Clock& clock;
  Report& report;
  Dial http;
  std::function<std::shared_ptr<Cri>(const std::string& socket)> cri;
  std::function<std::optional<std::string>(const std::string& name)> environment;
  Tell tell;
  OpenEtcd etcd;
  std::function<std::shared_ptr<ImageStore>(const std::string& socket)> images = {};
};

inline ReadPorts read_only(const Ports& ports, std::string cri_socket = {}) {
  return {ports.files, ports.system,      ports.clock, ports.cri,
          ports.http,  ports.environment, ports.etcd,  std::move(cri_socket)};
}

}  // namespace kcluster
