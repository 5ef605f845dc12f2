# shoal_add_controller(NAME SOURCES file... [SCHEMA file.capnp])
# Adds the program NAME, an ordinary executable target. Its sources include <shoal/controller.hpp>, and "file.capnp.hpp"
# for the structs of the schema.
function(shoal_add_controller NAME)
  cmake_parse_arguments(PARSE_ARGV 1 C "" "SCHEMA" "SOURCES")
  if(C_UNPARSED_ARGUMENTS OR C_KEYWORDS_MISSING_VALUES OR NOT C_SOURCES)
    message(FATAL_ERROR "usage: shoal_add_controller(NAME SOURCES file... [SCHEMA file.capnp])")
  endif()
  add_executable(${NAME} ${C_SOURCES})
  target_link_libraries(${NAME} PRIVATE shoal::sdk)
  if(C_SCHEMA)
    shoal_add_schema(${NAME} ${C_SCHEMA})
  endif()
endfunction()

# shoal_add_controller_test(NAME SOURCES file... [SCHEMA file.capnp])
# Adds a GoogleTest program, and registers it with CTest. A test may include the .cpp file of the controller: its main()
# gets another name.
function(shoal_add_controller_test NAME)
  find_package(GTest REQUIRED)
  shoal_add_controller(${ARGV})
  target_compile_definitions(${NAME} PRIVATE main=controller_main)
  target_link_libraries(${NAME} PRIVATE GTest::gtest_main)
  add_test(NAME ${NAME} COMMAND ${NAME})
endfunction()

# Generates the header of a schema for a target. It finds shoal.capnp in the folder above this file.
function(shoal_add_schema TARGET SCHEMA)
  find_program(SHOAL_CAPNP capnp)
  if(NOT SHOAL_CAPNP)
    message(FATAL_ERROR "The program capnp is missing. Install the package capnproto.")
  endif()
  get_filename_component(schema ${SCHEMA} ABSOLUTE)
  get_filename_component(name ${schema} NAME)
  get_filename_component(folder ${schema} DIRECTORY)
  get_filename_component(imports ${CMAKE_CURRENT_FUNCTION_LIST_DIR} DIRECTORY)
  file(GLOB neighbours ${folder}/*.capnp)  # the schema may import them
  set(out ${CMAKE_CURRENT_BINARY_DIR}/${TARGET}_schema)
  file(MAKE_DIRECTORY ${out})
  add_custom_command(
    OUTPUT ${out}/${name}.hpp
    COMMAND ${SHOAL_CAPNP} compile -I${imports} -o- ${name} | $<TARGET_FILE:shoal::generator> ${schema} ${out}/${name}.hpp
    DEPENDS ${schema} ${neighbours} ${imports}/shoal.capnp $<TARGET_FILE:shoal::generator>
    WORKING_DIRECTORY ${folder} COMMENT "Generating ${name}.hpp" VERBATIM)
  target_sources(${TARGET} PRIVATE ${out}/${name}.hpp)
  target_include_directories(${TARGET} PRIVATE ${out})
endfunction()
