# shoal_messages(VARIABLE file...): runs the schema compiler on these files of schema/messages for the module of this
# folder, and appends the generated files to VARIABLE. The header of NAME.capnp is "<this folder>/NAME.capnp.hpp".
file(GLOB SHOAL_IMPORTED_SCHEMAS CONFIGURE_DEPENDS schema/messages/*.capnp schema/kinds/*/*.capnp)
function(shoal_messages VARIABLE)
  if(NOT ARGN)
    return()
  endif()
  file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR})
  set(out ${PROJECT_BINARY_DIR}/generated)
  set(made)
  foreach(file IN LISTS ARGN)
    list(APPEND made ${out}/${folder}/${file}.hpp ${out}/${folder}/${file}.cpp)
  endforeach()
  list(TRANSFORM ARGN PREPEND schema/messages/ OUTPUT_VARIABLE schemas)
  add_custom_command(
    OUTPUT ${made}
    COMMAND capnp compile -I. -o- ${schemas} | $<TARGET_FILE:capnpc-shoal> --out=${out} --messages=${folder}
    DEPENDS ${SHOAL_IMPORTED_SCHEMAS} capnpc-shoal
    WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} COMMENT "capnpc-shoal ${folder}" VERBATIM)
  set(${VARIABLE} ${${VARIABLE}} ${made} PARENT_SCOPE)
endfunction()
