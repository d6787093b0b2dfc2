# A target's files are compiled in units of several, which takes about a third of the time. scripts/unity.py chooses
# the units so that no two files of one use the same name; it runs again after every edit.
option(KCLUSTER_UNITY "Compile several files at a time" ON)
# Larger units would slow down an edit, and GCC's optimizer would need too much memory for them.
set(FILES_PER_UNIT 16)
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  set(FILES_PER_UNIT 40)
endif()
find_program(KCLUSTER_PYTHON python3 HINTS /usr/bin)

# add_sources(TARGET FILES...): like target_sources(); write_units() must follow the last call.
function(add_sources target)
  if(KCLUSTER_UNITY AND KCLUSTER_PYTHON AND ARGN)
    set_property(GLOBAL APPEND PROPERTY UNITY_TARGETS ${target})
    set_property(GLOBAL APPEND_STRING PROPERTY UNITY_SOURCES "${target};${ARGN}\n")
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${ARGN})
  else()
    target_sources(${target} PRIVATE ${ARGN})
  endif()
endfunction()

function(write_units)
  get_property(targets GLOBAL PROPERTY UNITY_TARGETS)
  get_property(sources GLOBAL PROPERTY UNITY_SOURCES)
  if(NOT targets)
    return()
  endif()
  set(script ${CMAKE_SOURCE_DIR}/scripts/unity.py)
  set(output ${CMAKE_BINARY_DIR}/unity)
  file(WRITE ${output}/targets.txt "${sources}")
  execute_process(COMMAND ${KCLUSTER_PYTHON} ${script} ${output} ${FILES_PER_UNIT} INPUT_FILE ${output}/targets.txt
    COMMAND_ERROR_IS_FATAL ANY)
  foreach(target ${targets})
    file(GLOB units ${output}/${target}_[0-9]*.cpp)
    target_sources(${target} PRIVATE ${units})
  endforeach()
  file(GLOB_RECURSE headers src/*.h pki/*.h preflight/*.h phases/*.h tests/*.h)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${script} ${headers})
endfunction()
