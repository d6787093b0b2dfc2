# tell_build(MODULE): the module learns from which commit it is built, each time it is built.
function(tell_build module)
  set(made ${CMAKE_BINARY_DIR}/generated/build_info.cpp)
  set(argv ${CMAKE_COMMAND} -DOUT=${made} -DSOURCE=${CMAKE_SOURCE_DIR}
    -P ${CMAKE_SOURCE_DIR}/scripts/build-info.cmake)
  execute_process(COMMAND ${argv})
  add_custom_target(build_info COMMAND ${argv} BYPRODUCTS ${made} VERBATIM)
  target_sources(${module} PRIVATE ${made})
  add_dependencies(${module} build_info)
endfunction()

tell_build(cli)
