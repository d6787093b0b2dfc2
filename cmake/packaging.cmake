# What `cmake --install` lays down, and the Debian package that CPack makes of it (scripts/package).
set(KCLUSTER_SHARE ${CMAKE_BINARY_DIR}/share)
install(TARGETS kcluster RUNTIME DESTINATION bin)
file(MAKE_DIRECTORY ${CMAKE_BINARY_DIR}/stand-in)
file(CREATE_LINK ../../bin/kcluster ${CMAKE_BINARY_DIR}/stand-in/kubeadm SYMBOLIC)
install(DIRECTORY ${CMAKE_BINARY_DIR}/stand-in/ DESTINATION lib/kcluster)
# The manual and the completions are the same for every architecture, and only this machine's program runs here.
set(native_program $<TARGET_FILE:kcluster>)
if(CMAKE_CROSSCOMPILING)
  set(native_program ${CMAKE_SOURCE_DIR}/build/release/kcluster)
endif()
install(CODE "execute_process(COMMAND ${CMAKE_SOURCE_DIR}/packaging/share ${native_program}
  ${KCLUSTER_SHARE} COMMAND_ERROR_IS_FATAL ANY)")
# scripts/package names the other architecture's program. It is only ever sent to other machines.
install(CODE [[if(NOT "$ENV{KCLUSTER_OTHER_PROGRAM}" STREQUAL "")
  file(INSTALL $ENV{KCLUSTER_OTHER_PROGRAM} DESTINATION ${CMAKE_INSTALL_PREFIX}/lib/kcluster)
endif()]])
install(DIRECTORY ${KCLUSTER_SHARE}/ DESTINATION share USE_SOURCE_PERMISSIONS)
install(FILES packaging/10-kcluster.conf DESTINATION lib/systemd/system/kubelet.service.d)

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE
  GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
set(CPACK_STRIP_FILES ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_RELEASE 1)
set(CPACK_DEBIAN_PACKAGE_MAINTAINER "The kcluster project")
set(CPACK_DEBIAN_PACKAGE_SECTION admin)
set(CPACK_DEBIAN_PACKAGE_PRIORITY optional)
# Versions of Ubuntu 22.04.
set(CPACK_DEBIAN_PACKAGE_DEPENDS "libc6 (>= 2.34), libgcc-s1 (>= 7), libstdc++6 (>= 11), libssl3 (>= 3.0.0), \
libcurl4 (>= 7.81), libsystemd0 (>= 249)")
# apt installs what is recommended, and the runtime and the kubelet's version are for the user to choose.
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS "iproute2, nftables")
set(CPACK_DEBIAN_PACKAGE_SUGGESTS "containerd | containerd.io | cri-o, kubelet, kubectl, cri-tools, haproxy, keepalived, openssh-client")
set(CPACK_DEBIAN_PACKAGE_DESCRIPTION "bootstrap and manage Kubernetes clusters
kcluster turns machines with a container runtime and a kubelet into a
Kubernetes cluster, and manages it: upgrades, backups, restores,
certificates. It keeps kubeadm's commands, flags, files and configuration,
so that a cluster can pass between both tools.")
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA ${CMAKE_SOURCE_DIR}/packaging/deb/postinst
  ${CMAKE_SOURCE_DIR}/packaging/deb/prerm ${CMAKE_SOURCE_DIR}/packaging/deb/postrm)
include(CPack)
