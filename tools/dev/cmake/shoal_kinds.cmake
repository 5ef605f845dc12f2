# shoal_kinds(VARIABLE): every *.capnp of this folder and its subfolders through the schema compiler, in one run. VARIABLE
# becomes the list of generated files, for SOURCES of shoal_module.
function(shoal_kinds VARIABLE)
  file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR})
  file(GLOB schemas RELATIVE ${PROJECT_SOURCE_DIR} CONFIGURE_DEPENDS *.capnp */*.capnp)
  set(out ${PROJECT_BINARY_DIR}/generated)
  set(lock ${PROJECT_SOURCE_DIR}/schema/layout.lock)
  set(made)
  set(inputs ${PROJECT_SOURCE_DIR}/schema/api.capnp ${lock})
  foreach(schema IN LISTS schemas)
    list(APPEND inputs ${PROJECT_SOURCE_DIR}/${schema})
    string(REGEX REPLACE "\\.capnp$" "" stem ${schema})
    list(APPEND made ${out}/${stem}.hpp ${out}/${stem}.cpp)
  endforeach()
  add_custom_command(
    OUTPUT ${made}
    COMMAND capnp compile -I. -o- ${schemas} | $<TARGET_FILE:capnpc-shoal> --out=${out} --lock=${lock}
    DEPENDS ${inputs} capnpc-shoal
    WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} COMMENT "capnpc-shoal ${folder}" VERBATIM)
  set(${VARIABLE} ${made} PARENT_SCOPE)
endfunction()
