cmake_minimum_required(VERSION 3.22)
include(cmake/compiler.cmake)   # which one
project(kcluster VERSION 0.4.0 LANGUAGES CXX)

include(cmake/cache.cmake)      # ccache, where there is one
include(cmake/settings.cmake)   # standard, warnings, sanitizers
include(cmake/fuzz.cmake)       # fuzzer(): a libFuzzer program, with -DKCLUSTER_FUZZ=ON
include(cmake/packages.cmake)   # the distribution's libraries, as targets
include(cmake/static.cmake)     # with -DKCLUSTER_STATIC=ON: which of them the program carries in itself
include(cmake/precompile.cmake) # the headers that nearly every file reads, parsed once
include(cmake/unity.cmake)      # several files are compiled as one
include(cmake/rooms.cmake)      # room(): a folder becomes a static library and its unit tests

# The house. One line a room: name, folder, then the rooms it may include (its direct arrows).
# scripts/check-includes checks every #include against this table.
room(base       src/base)
room(kubernetes src/kubernetes base)
room(host       src/host       base)
room(http       src/http       base)
room(rpc        src/rpc)
room(channel    src/channel    base http)
room(cri        src/cri        base host http rpc channel)
room(etcd       src/etcd       base host http rpc channel)
room(ports      src/ports      base host http cri etcd)
room(pki        pki            base host)
room(snapshot   src/snapshot   base host pki)
room(archive    src/archive    base host pki)
room(s3         src/s3         base host http pki)
room(bundle     src/bundle     base host pki archive cri)
room(config     src/config     base kubernetes)
room(plan       src/plan       base config kubernetes pki)
room(manifest   src/manifest   base kubernetes plan pki)
room(kube       src/kube       base kubernetes http host pki)
room(workloads  src/workloads  base kubernetes host http kube)
room(diagnosis  src/diagnosis  base kubernetes host cri etcd)
room(status     src/status     base kubernetes host http etcd plan kube workloads pki diagnosis ports)
room(audit      src/audit      base kubernetes)
room(observe    src/observe    base config kubernetes plan host http cri etcd kube pki status diagnosis audit ports)
room(report     src/report     base kubernetes plan host http kube etcd diagnosis audit status snapshot archive bundle workloads)
room(workflow   src/workflow   base kubernetes host http cri etcd kube pki status observe ports)
room(preflight  preflight      base kubernetes config plan kube host http cri ports observe)
room(node        src/node           snapshot manifest workflow preflight)
room(machines    src/machines       report node)
# The features. Each may use those above it, so no two include each other.
room(images      phases/images      report node)
room(backup      phases/backup      s3 machines)
room(etcd_admin  phases/etcd        backup)
room(network     phases/network     machines)
room(encryption  phases/encryption  etcd_admin)
room(reconfigure phases/reconfigure images backup network)
room(setup       phases/setup       reconfigure)
room(init        phases/init        encryption reconfigure)
room(join        phases/join        init)
room(certs       phases/certs       join)
room(reset       phases/reset       setup encryption)
room(repair      phases/repair      setup certs)
room(restore     phases/restore     certs reset setup)
room(upgrade     phases/upgrade     setup restore)
room(check       phases/check       network)
room(reboot      phases/reboot      repair check)
room(volumes     phases/volumes     machines)
room(monitor     phases/monitor     backup)
room(addons      phases/addons      setup volumes)
room(apply       phases/apply       upgrade check addons repair monitor)
room(offline     phases/offline     upgrade addons)
room(recovery    phases/recovery    apply)
room(overview    phases/overview    upgrade repair)
room(catalog     phases/catalog     upgrade)
# Both use all features.
room(agent       src/agent          check overview monitor)
room(cli         src/cli            etcd_admin reboot offline recovery catalog agent)
if(KCLUSTER_TESTS)
  compile_services(rpc_services rpc src/rpc)
endif()
include(cmake/build_info.cmake) # the commit that `kcluster version` tells
include(cmake/templates.cmake)  # templates/, compiled into the room manifest

link_packages(base   nlohmann fmt yaml)
link_packages(host   systemd)
link_packages(http   curl)
link_packages(rpc    protobuf)
link_packages(channel grpc openssl)
link_packages(pki    openssl)
link_packages(archive libarchive)
link_packages(s3     expat)
link_packages(cli    cli11 spdlog)
check_casts(base host http pki snapshot archive)
foreach(room cri etcd)  # their tests play the server
  if(TARGET unit_${room})
    target_link_libraries(unit_${room} PRIVATE rpc_services)
  endif()
endforeach()
foreach(room http etcd)  # their tests play a TLS peer
  if(TARGET unit_${room})
    target_link_libraries(unit_${room} PRIVATE OpenSSL::SSL)
  endif()
endforeach()

foreach(room init upgrade)  # their tests run whole commands
  if(TARGET unit_${room})
    target_link_libraries(unit_${room} PRIVATE catalog)
  endif()
endforeach()

with_parts(with_etcd tests/etcd upgrade etcd_admin)
file(GLOB simulator_sources CONFIGURE_DEPENDS tests/fleet/simulator/*.cpp)
add_executable(simulated_fleet EXCLUDE_FROM_ALL)  # for tests/fleet
add_sources(simulated_fleet ${simulator_sources})
target_link_libraries(simulated_fleet PRIVATE cli settings)
reuse_precompiled(simulated_fleet often_read)
write_units()

fuzzer(config_loader config)
fuzzer(network_input kube pki)
fuzzer(cluster_answers overview)
fuzzer(snapshot_file snapshot)
fuzzer(archive_file archive)
fuzzer(bundle_file bundle)
fuzzer(serving_request node)
fuzzer(parsers agent)

add_executable(kcluster src/cli/main.cpp)
target_link_libraries(kcluster PRIVATE cli settings)
split_debug_symbols(kcluster)
link_optimized_templates(kcluster simulated_fleet unit_init unit_upgrade)
include(cmake/cached_yaml.cmake)
link_cached_yaml(simulated_fleet unit_init unit_upgrade)
include(cmake/packaging.cmake)   # what is installed, and the .deb
add_executable(restore_alone EXCLUDE_FROM_ALL tests/bench/restore_alone.cpp)  # for tests/bench
target_link_libraries(restore_alone PRIVATE snapshot settings)
