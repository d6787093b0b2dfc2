# compile_templates(MODULE): every file in templates/ becomes a string of that module, named as the file less ".yaml".
file(GLOB_RECURSE KCLUSTER_TEMPLATES CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/templates/*)
# `kcluster apply` brings these to machines that have no package of kcluster.
foreach(file scripts/node/setup-common.sh scripts/node/setup-container.sh scripts/node/setup-kubetools.sh
             scripts/node/upgrade-runtime.sh scripts/node/update-packages.sh
             scripts/node/bundle-packages.sh packaging/10-kcluster.conf)
  list(APPEND KCLUSTER_TEMPLATES ${CMAKE_SOURCE_DIR}/${file})
endforeach()

function(compile_templates module)
  set(made ${CMAKE_BINARY_DIR}/generated/templates.cpp)
  set(script ${CMAKE_SOURCE_DIR}/scripts/embed.cmake)
  add_custom_command(OUTPUT ${made} DEPENDS ${KCLUSTER_TEMPLATES} ${script} VERBATIM
    COMMAND ${CMAKE_COMMAND} -DOUT=${made} "-DFILES=${KCLUSTER_TEMPLATES}" -P ${script})
  target_sources(${module} PRIVATE ${made})
endfunction()

compile_templates(manifest)
