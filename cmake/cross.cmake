# The toolchain of the preset cross: the other one of amd64 and arm64, with the libraries that scripts/setup-cross
# has unpacked.
set(CMAKE_SYSTEM_NAME Linux)
if(CMAKE_HOST_SYSTEM_PROCESSOR STREQUAL "x86_64")
  set(CMAKE_SYSTEM_PROCESSOR aarch64)
  set(CPACK_DEBIAN_PACKAGE_ARCHITECTURE arm64)
else()
  set(CMAKE_SYSTEM_PROCESSOR x86_64)
  set(CPACK_DEBIAN_PACKAGE_ARCHITECTURE amd64)
endif()
set(CMAKE_LIBRARY_ARCHITECTURE ${CMAKE_SYSTEM_PROCESSOR}-linux-gnu)
set(CMAKE_CXX_COMPILER ${CMAKE_LIBRARY_ARCHITECTURE}-g++)

get_filename_component(CMAKE_SYSROOT ${CMAKE_CURRENT_LIST_DIR}/../build/cross-root ABSOLUTE)
if(NOT EXISTS ${CMAKE_SYSROOT})
  message(FATAL_ERROR "There is no ${CMAKE_SYSROOT}; run scripts/setup-cross first.")
endif()
set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
foreach(kind LIBRARY INCLUDE PACKAGE)
  set(CMAKE_FIND_ROOT_PATH_MODE_${kind} ONLY)
endforeach()
set(ENV{PKG_CONFIG_SYSROOT_DIR} ${CMAKE_SYSROOT})
set(ENV{PKG_CONFIG_LIBDIR}
  ${CMAKE_SYSROOT}/usr/lib/${CMAKE_LIBRARY_ARCHITECTURE}/pkgconfig:${CMAKE_SYSROOT}/usr/share/pkgconfig)

if(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")  # for the tests
  set(CMAKE_CROSSCOMPILING_EMULATOR ${CMAKE_CURRENT_LIST_DIR}/emulate)
  set(emulated ${CMAKE_CURRENT_LIST_DIR}/../build/cross/emulated)
  file(MAKE_DIRECTORY ${emulated}/lib)
  file(CREATE_LINK ${CMAKE_SYSROOT}/lib/ld-linux-aarch64.so.1 ${emulated}/lib/ld-linux-aarch64.so.1 SYMBOLIC)
  file(CREATE_LINK ${CMAKE_CROSSCOMPILING_EMULATOR} ${emulated}/kcluster SYMBOLIC)
endif()
