# The schema compiler: from schema/kinds and schema/messages to plain structs and constant tables.
shoal_capnp(api_annotations ../api.capnp)
shoal_module(schema_compiler PURE LINKS base descriptor api_annotations EXTERNAL capnp TEST_LINKS golden)
shoal_program(capnpc-shoal SOURCES capnpc_shoal_main.cpp LINKS schema_compiler)

# The golden test reads this request, which capnp would pipe into the compiler.
set(sample schema/compiler/testdata/sample.capnp)
set(request ${CMAKE_CURRENT_BINARY_DIR}/sample.request)
add_custom_command(
  OUTPUT ${request}
  COMMAND capnp compile -I. -o- ${sample} > ${request}
  DEPENDS ${PROJECT_SOURCE_DIR}/${sample} ${PROJECT_SOURCE_DIR}/schema/api.capnp
  WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} VERBATIM)
add_custom_target(schema_compiler_sample DEPENDS ${request})
add_dependencies(${SHOAL_TESTS} schema_compiler_sample)
target_compile_definitions(${SHOAL_TESTS} PRIVATE SHOAL_SAMPLE_REQUEST="${request}")
