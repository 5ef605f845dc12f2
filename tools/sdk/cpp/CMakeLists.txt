# The C++ SDK (docs/reference/cpp-sdk.md). The target shoal_sdk collects it in build/sdk. Inside this build, include
# shoal_add_controller.cmake instead of calling find_package(shoal).
include(shoal_add_controller.cmake)
include(CMakePackageConfigHelpers)
add_subdirectory(generator)
add_subdirectory(runtime)

# <shoal/controller.hpp> includes the interface and the kinds of the API.
file(GLOB kinds RELATIVE ${PROJECT_SOURCE_DIR} CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/schema/kinds/*/*.capnp)
list(TRANSFORM kinds REPLACE "(.*)\\.capnp$" "#include \"\\1.hpp\"\n")
string(JOIN "" kinds ${kinds})
file(CONFIGURE OUTPUT include/shoal/controller.hpp CONTENT "#pragma once
// The C++ SDK of shoal. Begin with actors/controllers/sdk/context.hpp in this folder.

#include <stdexcept>

${kinds}#include \"schema/model/descriptor/access.hpp\"
#include \"schema/model/api/boolean.hpp\"
#include \"schema/model/walk/select.hpp\"
#include \"tools/sdk/cpp/runtime/run.hpp\"
")
file(CONFIGURE OUTPUT include/shoal/testing.hpp CONTENT "#pragma once

#include \"tools/sdk/cpp/runtime/testing.hpp\"
")
add_library(sdk INTERFACE)
target_include_directories(sdk INTERFACE ${CMAKE_CURRENT_BINARY_DIR}/include)
target_link_libraries(sdk INTERFACE sdk_runtime)
add_library(shoal::sdk ALIAS sdk)
add_executable(shoal::generator ALIAS capnpc-shoal-sdk)

# The template is a project of its own. This target gives editors a command for its source.
add_library(template_for_editors OBJECT EXCLUDE_FROM_ALL template/website.cpp)
target_link_libraries(template_for_editors PRIVATE sdk)
shoal_add_schema(template_for_editors template/website.capnp)
get_target_property(headers template_for_editors SOURCES)
list(FILTER headers INCLUDE REGEX "\\.hpp$")
add_custom_target(template_schema DEPENDS ${headers})
add_dependencies(sdk_test_schemas template_schema)

string(TOUPPER ${CMAKE_BUILD_TYPE} build_type)
string(REGEX MATCH "-fsanitize=[a-z,]+" sanitizers "${CMAKE_CXX_FLAGS_${build_type}}")
configure_file(shoal-config.cmake.in shoal-config.cmake @ONLY)
write_basic_package_version_file(shoal-config-version.cmake COMPATIBILITY SameMinorVersion)

set(modules libsdk_runtime libsdk libkinds libmodel libbase)
list(TRANSFORM modules REPLACE ".+" "$<TARGET_FILE:\\0>" OUTPUT_VARIABLE libraries)
add_custom_command(
  OUTPUT ${PROJECT_BINARY_DIR}/sdk/lib/shoal/libshoal-sdk.a
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/stage ${PROJECT_BINARY_DIR} ${CMAKE_CXX_COMPILER} $<TARGET_FILE:capnpc-shoal-sdk>
          ${libraries}
  DEPENDS stage shoal_add_controller.cmake ../shoal.capnp capnpc-shoal-sdk ${modules}
          ${CMAKE_CURRENT_BINARY_DIR}/shoal-config.cmake ${CMAKE_CURRENT_BINARY_DIR}/include/shoal/controller.hpp
  COMMENT "collect the C++ SDK" VERBATIM)
add_custom_target(shoal_sdk ALL DEPENDS ${PROJECT_BINARY_DIR}/sdk/lib/shoal/libshoal-sdk.a)
add_test(NAME sdk_mistakes_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/mistakes_test ${CMAKE_CXX_COMPILER} ${PROJECT_BINARY_DIR}/sdk)
