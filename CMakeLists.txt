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
include(cmake/modules.cmake)    # add_module(): a folder becomes a static library and its unit tests

# One line for each module: its name, its directory, and the modules that it depends on directly.
# scripts/check-includes checks every #include against this table.
add_module(base       src/base)
add_module(kubernetes src/kubernetes base)
add_module(host       src/host       base)
add_module(http       src/http       base)
add_module(rpc        src/rpc)
add_module(channel    src/channel    base http)
add_module(cri        src/cri        base host http rpc channel)
add_module(etcd       src/etcd       base host http rpc channel)
add_module(ports      src/ports      base host http cri etcd)
add_module(pki        pki            base host)
add_module(snapshot   src/snapshot   base host pki)
add_module(archive    src/archive    base host pki)
add_module(s3         src/s3         base host http pki)
add_module(bundle     src/bundle     base host pki archive cri)
add_module(config     src/config     base kubernetes)
add_module(plan       src/plan       base config kubernetes pki)
add_module(manifest   src/manifest   base kubernetes plan pki)
add_module(kube       src/kube       base kubernetes http host pki)
add_module(workloads  src/workloads  base kubernetes host http kube)
add_module(diagnosis  src/diagnosis  base kubernetes host cri etcd)
add_module(status     src/status     base kubernetes host http etcd plan kube workloads pki diagnosis ports)
add_module(audit      src/audit      base kubernetes)
add_module(observe    src/observe    base config kubernetes plan host http cri etcd kube pki status diagnosis audit ports)
add_module(report     src/report     base kubernetes plan host http kube etcd diagnosis audit status snapshot archive bundle workloads)
add_module(workflow   src/workflow   base kubernetes host http cri etcd kube pki status observe ports)
add_module(preflight  preflight      base kubernetes config plan kube host http cri ports observe)
add_module(node        src/node           snapshot manifest workflow preflight)
add_module(machines    src/machines       report node)
# The features. Each may use those above it, so no two include each other.
add_module(images      phases/images      report node)
add_module(backup      phases/backup      s3 machines)
add_module(etcd_admin  phases/etcd        backup)
add_module(network     phases/network     machines)
add_module(encryption  phases/encryption  etcd_admin)
add_module(reconfigure phases/reconfigure images backup network)
add_module(setup       phases/setup       reconfigure)
add_module(init        phases/init        encryption reconfigure)
add_module(join        phases/join        init)
add_module(certs       phases/certs       join)
add_module(reset       phases/reset       setup encryption)
add_module(repair      phases/repair      setup certs)
add_module(restore     phases/restore     certs reset setup)
add_module(upgrade     phases/upgrade     setup restore)
add_module(check       phases/check       network)
add_module(reboot      phases/reboot      repair check)
add_module(volumes     phases/volumes     machines)
add_module(monitor     phases/monitor     backup)
add_module(addons      phases/addons      setup volumes)
add_module(apply       phases/apply       upgrade check addons repair monitor)
add_module(offline     phases/offline     upgrade addons)
add_module(recovery    phases/recovery    apply)
add_module(overview    phases/overview    upgrade repair)
add_module(catalog     phases/catalog     upgrade)
# Both use all features.
add_module(agent       src/agent          check overview monitor)
add_module(cli         src/cli            etcd_admin reboot offline recovery catalog agent)
if(KCLUSTER_TESTS)
  compile_services(rpc_services rpc src/rpc)
endif()
include(cmake/build_info.cmake) # the commit that `kcluster version` tells
include(cmake/templates.cmake)  # templates/, compiled into the module manifest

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
foreach(module cri etcd)  # their tests play the server
  if(TARGET unit_${module})
    target_link_libraries(unit_${module} PRIVATE rpc_services)
  endif()
endforeach()
foreach(module http etcd)  # their tests play a TLS peer
  if(TARGET unit_${module})
    target_link_libraries(unit_${module} PRIVATE OpenSSL::SSL)
  endif()
endforeach()

foreach(module init upgrade)  # their tests run whole commands
  if(TARGET unit_${module})
    target_link_libraries(unit_${module} PRIVATE catalog)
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
