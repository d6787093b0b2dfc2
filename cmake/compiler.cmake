# The unoptimized builds are compiled by clang where the distribution has 19 or 16, the first that reads libstdc++'s
# C++20 headers whole: it takes less than half of GCC's time, and so two compilers warn. What users get is always
# GCC's. A compiler named by CXX or CMAKE_CXX_COMPILER is taken as it is.
if((KCLUSTER_FAST OR KCLUSTER_SANITIZE OR KCLUSTER_FUZZ) AND NOT CMAKE_CXX_COMPILER AND NOT DEFINED ENV{CXX})
  find_program(KCLUSTER_CLANG NAMES clang++-16 clang++-19)
  if(KCLUSTER_CLANG)
    execute_process(COMMAND ${KCLUSTER_CLANG} -print-resource-dir OUTPUT_VARIABLE folder OUTPUT_STRIP_TRAILING_WHITESPACE)
    file(GLOB sanitizers ${folder}/lib/*/libclang_rt.asan*)  # a package of its own
    if(sanitizers OR NOT KCLUSTER_SANITIZE)
      set(CMAKE_CXX_COMPILER ${KCLUSTER_CLANG})
    endif()
  endif()
endif()
