# cmake -DPROGRAM=… -DLABEL=… -DSOURCE=… -DCATCH=2|3 [-DEMULATOR=…] -P list_tests.cmake
# Writes PROGRAM.cmake, which makes each case of that Catch2 program a CTest test: "unit_base: the case's name".
# Catch2's own script passes a case without running it if its name has a semicolon.
# Cases with the tag [faults] try a fault at every step, which takes long; they get that label instead.
get_filename_component(prefix ${PROGRAM} NAME)
set(script "")
if(CATCH EQUAL 2)
  set(list_names --list-test-names-only)
  set(fail_without_cases "--warn NoTests")
else()
  set(list_names --list-tests --verbosity quiet)
endif()
# Catch2 2 cannot skip, so a case that cannot run fails with these words, which CTest counts as a skip.
set(skipped "SKIP_REGULAR_EXPRESSION \"left out: (a network of its own|there is no nft)\"")

function(list_cases filter label)
  execute_process(COMMAND ${EMULATOR} ${PROGRAM} ${list_names} ${filter} OUTPUT_VARIABLE names)
  string(REPLACE ";" "\;" names "${names}")
  string(REPLACE "\n" ";" names "${names}")
  foreach(name IN LISTS names)
    if(NOT name STREQUAL "")
      string(REGEX REPLACE "[-,\"~*]" "\\\\\\0" pattern "${name}")
      set(test "[==[${prefix}: ${name}]==]")
      string(APPEND script "add_test(${test} ${EMULATOR} \"${PROGRAM}\" ${fail_without_cases} [==[${pattern}]==])\n"
        "set_tests_properties(${test} PROPERTIES LABELS ${label} TIMEOUT 2700 ${skipped} WORKING_DIRECTORY \"${SOURCE}\")\n")
    endif()
  endforeach()
  set(script "${script}" PARENT_SCOPE)
endfunction()

list_cases("~[faults]" ${LABEL})
if(script STREQUAL "")
  message(FATAL_ERROR "${PROGRAM} lists no test cases")
endif()
list_cases("[faults]" faults)
file(WRITE ${PROGRAM}.cmake "${script}")
