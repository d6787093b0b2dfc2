# What nearly every file reads is parsed once, which saves a quarter of a build's time. It must not be
# leant on: -DKCLUSTER_PRECOMPILE=OFF builds each file from its own includes alone.
option(KCLUSTER_PRECOMPILE "Parse the libraries' headers once" ON)

set(OFTEN_READ <algorithm> <chrono> <functional> <map> <memory> <mutex> <optional> <span> <string> <vector>
  <fmt/format.h> <nlohmann/json.hpp>)
# Unoptimized, clang can also compile the common templates once, which saves another quarter. That code and the
# module base need each other, which only lld resolves.
if(KCLUSTER_LLD)
  # No absolute path, or ccache would not serve another clone.
  list(APPEND OFTEN_READ <array> <charconv> <filesystem> <stop_token> <cmake/common_templates.h>)
endif()

# dpkg gives an upgraded header the time at which its package was built. Ninja would then keep the precompiled header,
# which clang refuses. So the versions of these packages decide, too.
set(HEADER_PACKAGES libc6-dev linux-libc-dev "libstdc++-*-dev" "libgcc-*-dev" "libclang-common-*-dev" libfmt-dev
  nlohmann-json3-dev catch2)
execute_process(COMMAND dpkg-query --show ${HEADER_PACKAGES} OUTPUT_VARIABLE header_versions ERROR_QUIET)
string(SHA256 header_versions "${header_versions}")
if(NOT header_versions STREQUAL "${KCLUSTER_HEADER_VERSIONS}")
  file(GLOB outdated ${CMAKE_BINARY_DIR}/CMakeFiles/*.dir/cmake_pch.hxx.[gp]ch)
  if(outdated)
    file(REMOVE ${outdated})
  endif()
  set(KCLUSTER_HEADER_VERSIONS ${header_versions} CACHE INTERNAL "")
endif()

# precompile(TARGET HEADERS...): parses them once, under the settings of those who reuse them.
function(precompile target)
  if(KCLUSTER_PRECOMPILE)
    add_library(${target} STATIC ${CMAKE_SOURCE_DIR}/cmake/precompile.cpp)
    target_link_libraries(${target} PRIVATE settings ${PACKAGE_fmt} ${PACKAGE_nlohmann})
    target_precompile_headers(${target} PRIVATE ${ARGN})
    if(KCLUSTER_LLD)
      target_compile_options(${target} PRIVATE -fpch-codegen)
      set_source_files_properties(${CMAKE_SOURCE_DIR}/cmake/precompile.cpp PROPERTIES
        COMPILE_OPTIONS "-Xclang;-building-pch-with-obj")
    endif()
    if(target MATCHES "_by_tests$")
      set_target_properties(${target} PROPERTIES IS_TEST ON)
      target_link_libraries(${target} PRIVATE catch)
    endif()
  endif()
endfunction()

function(reuse_precompiled target from)
  if(KCLUSTER_PRECOMPILE)
    target_precompile_headers(${target} REUSE_FROM ${from})
    if(KCLUSTER_LLD)
      target_link_libraries(${target} PRIVATE ${from})
    endif()
  endif()
endfunction()

precompile(often_read ${OFTEN_READ})
if(KCLUSTER_TESTS)
  precompile(often_read_by_tests <catch2/catch.hpp> ${OFTEN_READ})
endif()

# link_optimized_templates(PROGRAM...): halves the run time of these programs in the preset fast.
function(link_optimized_templates)
  if(KCLUSTER_FAST AND KCLUSTER_LLD)
    add_library(optimized_templates OBJECT ${CMAKE_SOURCE_DIR}/cmake/optimized_templates.cpp)
    target_link_libraries(optimized_templates PRIVATE settings ${PACKAGE_nlohmann})
    target_compile_options(optimized_templates PRIVATE -O2)
    foreach(program ${ARGN})
      if(TARGET ${program})
        target_link_libraries(${program} PRIVATE optimized_templates)
      endif()
    endforeach()
  endif()
endfunction()
