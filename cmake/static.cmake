# With -DKCLUSTER_STATIC=ON (the presets release and fast) the program carries gRPC, protobuf, yaml-cpp and fmt in itself, and
# runs wherever libcurl.so.4, libssl.so.3, libsystemd.so.0, libstdc++ and glibc have these names: on every
# supported Debian and Ubuntu. tests/packages holds its libraries and its symbols' versions against that.
option(KCLUSTER_STATIC "Link gRPC, protobuf, yaml-cpp and fmt statically" OFF)

if(KCLUSTER_STATIC)
  find_library(YAML_ARCHIVE libyaml-cpp.a REQUIRED)
  find_library(PROTOBUF_LITE_ARCHIVE libprotobuf-lite.a REQUIRED)
  set(PACKAGE_libarchive -l:libarchive.a -l:libz.a)  # only its code for tar and gzip gets linked
  add_library(arc4random STATIC ${CMAKE_SOURCE_DIR}/cmake/arc4random.cpp)
  set(PACKAGE_expat -Wl,--wrap=arc4random_buf -l:libexpat.a arc4random)
  set(PACKAGE_yaml ${YAML_ARCHIVE})
  set(PACKAGE_protobuf ${PROTOBUF_LITE_ARCHIVE})

  set(CMAKE_SKIP_BUILD_RPATH ON)

  # gRPC with all that it is made of. Only the system's own libraries stay shared.
  set(archives ${GRPC_LINK_FLAGS})
  if("-lre2" IN_LIST archives)  # Debian 13's RE2 needs parts of Abseil that gRPC's flags leave out
    execute_process(COMMAND ${PKG_CONFIG_EXECUTABLE} --libs-only-l re2 OUTPUT_VARIABLE re2_flags COMMAND_ERROR_IS_FATAL ANY)
    separate_arguments(re2_flags UNIX_COMMAND "${re2_flags}")
    list(APPEND archives ${re2_flags})
    list(REMOVE_DUPLICATES archives)
  endif()
  list(REMOVE_ITEM archives -lssl -lcrypto -ldl -lpthread -latomic -lrt -lm)
  list(TRANSFORM archives REPLACE "^-l(.+)" "-l:lib\\1.a")
  add_library(grpc_archives INTERFACE)
  target_include_directories(grpc_archives SYSTEM INTERFACE ${GRPC_INCLUDE_DIRS})
  target_link_libraries(grpc_archives INTERFACE
    -Wl,--start-group ${archives} -Wl,--end-group OpenSSL::SSL OpenSSL::Crypto ${CMAKE_DL_LIBS})
  set(PACKAGE_grpc grpc_archives)

  # The distributions have no archive of fmt. FMT_HEADER_ONLY would compile it again with every file of ours.
  # The definitions are those of the shared libraries, so that our own files compile to the same in both.
  if(fmt_VERSION_MAJOR LESS 10)
    add_library(fmt_archive STATIC ${CMAKE_SOURCE_DIR}/cmake/fmt.cpp)
    target_compile_features(fmt_archive PUBLIC cxx_std_20)
    target_compile_definitions(fmt_archive PUBLIC $<TARGET_PROPERTY:fmt::fmt,INTERFACE_COMPILE_DEFINITIONS>)
    target_compile_options(fmt_archive PRIVATE -Os -ffunction-sections -fdata-sections)
    set(PACKAGE_fmt fmt_archive)
  else()  # a contributor's own build on a newer system; packages are built on Debian 12
    set(PACKAGE_fmt fmt::fmt-header-only)
  endif()
  set(PACKAGE_spdlog "")  # header-only; one file includes it
endif()
