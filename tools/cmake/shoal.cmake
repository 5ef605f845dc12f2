# The build rules every folder uses. A module is a folder: its *.cpp are one static library and its
# *_test.cpp one test binary. A subfolder without a CMakeLists.txt belongs to the module above it.

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_POSITION_INDEPENDENT_CODE OFF)
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "Release (default), Debug, Asan, Tsan" FORCE)
endif()
# CHECK stays on in every build type, so NDEBUG only removes the standard library's own asserts.
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -DNDEBUG -fstack-protector-strong -D_FORTIFY_SOURCE=2 -D_GLIBCXX_ASSERTIONS")
set(CMAKE_CXX_FLAGS_DEBUG "-O0 -g1")
# With the checks for null pointers, g++ cannot compare the address of a function at compile time. The other checks that
# are off mostly repeat those of the address sanitizer.
set(CMAKE_CXX_FLAGS_ASAN "-O1 -g1 -D_GLIBCXX_ASSERTIONS -fno-omit-frame-pointer -fsanitize=address,undefined \
-fno-sanitize=null,nonnull-attribute,returns-nonnull-attribute,object-size,pointer-overflow,vptr")
set(CMAKE_CXX_FLAGS_TSAN "-O1 -g1 -fsanitize=thread")

find_program(SHOAL_MOLD mold)
if(SHOAL_MOLD)
  add_link_options(-fuse-ld=mold)
endif()
find_program(SHOAL_CCACHE ccache)
option(SHOAL_USE_CCACHE "Compile through ccache when it is installed" ON)
if(SHOAL_CCACHE AND SHOAL_USE_CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  # ccache caches compilations that use a precompiled header only with these two settings.
  set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_SLOPPINESS=pch_defines,time_macros ${SHOAL_CCACHE})
  set(CMAKE_C_COMPILER_LAUNCHER ${SHOAL_CCACHE})
endif()

add_compile_options(-Wall -Wextra -Werror=switch -Wno-unused-parameter -Wno-missing-field-initializers
                    -Wno-subobject-linkage  # private types in a batch: the compiler takes its sources for headers
                    -fno-semantic-interposition -ffunction-sections -fdata-sections
                    -fpch-preprocess  # names the precompiled header in preprocessed text, which ccache reads
                    --param=ggc-min-heapsize=524288)  # KiB before g++ collects its garbage: 4 % less time
add_link_options(-Wl,--gc-sections -Wl,-z,relro,-z,now)
include_directories(${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR}/generated)

find_package(Threads REQUIRED)
find_package(GTest REQUIRED)

# Third-party libraries by the name the modules use. Why each is there: docs/decisions/0001-dependencies.md
function(shoal_external NAME)
  cmake_parse_arguments(X "" "" "LIBS;DEFINES" ${ARGN})
  add_library(ext_${NAME} INTERFACE)
  target_link_libraries(ext_${NAME} INTERFACE ${X_LIBS})
  target_compile_definitions(ext_${NAME} INTERFACE ${X_DEFINES})
endfunction()
shoal_external(caf LIBS caf_core Threads::Threads)
shoal_external(capnp LIBS capnp kj)
shoal_external(rocksdb LIBS rocksdb Threads::Threads)
shoal_external(openssl LIBS ssl crypto)
shoal_external(libcrypto LIBS crypto)  # hashes and parsers, which pure modules may use
shoal_external(nghttp2 LIBS nghttp2)
shoal_external(cares LIBS cares)
shoal_external(asio LIBS Threads::Threads DEFINES BOOST_ASIO_NO_DEPRECATED)
shoal_external(options LIBS boost_program_options)
shoal_external(simdjson LIBS simdjson)
shoal_external(yaml LIBS yaml-cpp)
# With a file name, because the module "yaml" would be taken for the library.
shoal_external(libyaml LIBS -l:libyaml.so)
shoal_external(fmt LIBS fmt)
shoal_external(xxhash LIBS xxhash)
shoal_external(re2 LIBS re2)
shoal_external(cctz LIBS cctz)
shoal_external(mnl LIBS mnl)
shoal_external(systemd LIBS systemd)
# In place of the C library's malloc, in the program that links it. Not beside a sanitizer's own.
if(CMAKE_BUILD_TYPE MATCHES "^[AT]san$")
  shoal_external(jemalloc)
else()
  shoal_external(jemalloc LIBS -Wl,--push-state,--no-as-needed jemalloc -Wl,--pop-state)
endif()
shoal_external(zlib LIBS z)

# Standard headers are three quarters of the text of a compilation. Libraries and programs share one precompiled
# header, tests another. Headers of this repository stay out: editing one would compile everything again. <iostream>
# stays out of the first: each object that includes it starts the streams. Sources include what they use as if there
# were no precompiled header.
set(SHOAL_STANDARD_HEADERS <algorithm> <array> <atomic> <charconv> <chrono> <cstdint> <cstring> <deque> <functional>
                           <map> <memory> <mutex> <optional> <set> <span> <sstream> <string> <string_view>
                           <system_error> <tuple> <unordered_map> <utility> <variant> <vector>)
function(shoal_precompile NAME)
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/${NAME}.cpp CONTENT "")
  add_library(${NAME} OBJECT ${PROJECT_BINARY_DIR}/${NAME}.cpp)
  target_precompile_headers(${NAME} PRIVATE ${SHOAL_STANDARD_HEADERS} ${ARGN})
endfunction()
shoal_precompile(shoal_headers)
foreach(level O0 O1)
  shoal_precompile(shoal_test_headers_${level} <gtest/gtest.h>)
  target_link_libraries(shoal_test_headers_${level} PRIVATE GTest::gtest)
  target_compile_options(shoal_test_headers_${level} PRIVATE $<$<CONFIG:Release>:-${level}>)
endforeach()

# Most tests run for less time than it takes to optimize them. These compute for long, and get -O1.
set(SHOAL_OPTIMIZED_TESTS cluster_test controller_table_test raft_test recovery_test replica_test sim_test store_test)

# From version 13 on, -O2 implies two options on x86, and g++ ignores a header that was precompiled with other values.
set(SHOAL_O1 $<$<CONFIG:Release>:-O1>)
if(CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 13 AND CMAKE_CXX_COMPILER_ID STREQUAL GNU
   AND CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
  list(APPEND SHOAL_O1 $<$<CONFIG:Release>:-munroll-only-small-loops> $<$<CONFIG:Release>:-mvzeroupper>)
endif()

# Code that serves no requests is compiled with -O1, which takes a fifth less time: helpers of tests, tools, and the
# parts of a node that start it.
set(SHOAL_COLD_FOLDERS "^(tools|cluster-tests|schema/compiler|node/(api|control_plane|daemon|hosting|identity|options|services|state|streams))(/|$)|/testing$")
function(shoal_optimize NAME)
  file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR})
  if(folder MATCHES "${SHOAL_COLD_FOLDERS}")
    target_compile_options(${NAME} PRIVATE ${SHOAL_O1})
  endif()
endfunction()

include(${CMAKE_CURRENT_LIST_DIR}/shoal_messages.cmake)

# The fuzzers in cluster-tests also link the parsers of tools. `tools/tidy` keeps the other tests from using them.
set(SHOAL_LAYERS schema storage actors node tools cluster-tests)

function(shoal_register NAME PURE)
  file(RELATIVE_PATH rel ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR})
  string(REGEX REPLACE "/.*" "" layer ${rel})
  set_property(GLOBAL APPEND PROPERTY SHOAL_MODULES ${NAME})
  set_property(GLOBAL PROPERTY SHOAL_LAYER_${NAME} ${layer})
  set_property(GLOBAL PROPERTY SHOAL_PURE_${NAME} ${PURE})
endfunction()

# Files of one target are compiled in batches: most of a compilation is the parsing of headers that its
# neighbours include too. A batch holds sources of at most SHOAL_BATCH_KB together (measured:
# docs/decisions/0014-batches.md). Sources that share a batch also share their unnamed namespaces;
# `tools/tidy` names clashes before the compiler does. 0 compiles each file by itself.
set(SHOAL_BATCH_KB 64 CACHE STRING "Sources compiled together, in KiB; 0: each file alone")

# shoal_batches(VARIABLE NAME source...): writes the batches of target NAME and returns their paths; generated
# sources stay as they are. Batches include their sources relative to the repository's root, so that ccache
# finds them from any clone.
function(shoal_batches VARIABLE NAME)
  set(generated ${ARGN})
  list(FILTER generated INCLUDE REGEX "^${PROJECT_BINARY_DIR}/")
  if(SHOAL_BATCH_KB EQUAL 0)
    return()
  endif()
  set(batches)
  set(text)
  set(filled 0)
  math(EXPR limit "${SHOAL_BATCH_KB} * 1024")
  foreach(source IN LISTS ARGN)
    if(source IN_LIST generated)
      continue()
    endif()
    file(REAL_PATH ${source} source)
    file(SIZE ${source} size)
    math(EXPR filled "${filled} + ${size}")
    if(text AND filled GREATER limit)
      shoal_write_batch(batches ${NAME} "${text}")
      set(text)
      set(filled ${size})
    endif()
    file(RELATIVE_PATH rel ${PROJECT_SOURCE_DIR} ${source})
    string(APPEND text "#include \"${rel}\"\n")
  endforeach()
  # The tables of messages are small, and need the same headers as their module.
  foreach(source IN LISTS generated)
    if(source MATCHES "/generated/(.*\\.capnp\\.cpp)$")
      string(APPEND text "#include \"${CMAKE_MATCH_1}\"\n")
      set_source_files_properties(${source} PROPERTIES HEADER_FILE_ONLY ON)
    endif()
  endforeach()
  if(text)
    shoal_write_batch(batches ${NAME} "${text}")
  endif()
  set(${VARIABLE} ${batches} ${generated} PARENT_SCOPE)
endfunction()

function(shoal_write_batch LIST NAME TEXT)
  list(LENGTH ${LIST} number)
  set(file ${CMAKE_CURRENT_BINARY_DIR}/${NAME}_${number}.cpp)
  file(CONFIGURE OUTPUT ${file} CONTENT "${TEXT}" @ONLY)
  set(${LIST} ${${LIST}} ${file} PARENT_SCOPE)
endfunction()

# shoal_module(raft PURE LINKS base EXTERNAL fmt TEST_LINKS raft_testing)
#   PURE         the library makes decisions only: it may link pure modules only, and no CAF, no sockets
#   LINKS        modules this one uses       EXTERNAL  third-party libraries it uses (ext_ names)
#   TEST_LINKS   what the tests use besides; TEST_EXTERNAL likewise
#   MESSAGES     its files in schema/messages; TEST_MESSAGES: those of its tests
function(shoal_module NAME)
  cmake_parse_arguments(M "PURE" "" "LINKS;EXTERNAL;TEST_LINKS;TEST_EXTERNAL;SOURCES;MESSAGES;TEST_MESSAGES" ${ARGN})
  file(GLOB all CONFIGURE_DEPENDS *.cpp */*.cpp)
  file(GLOB modules_below */CMakeLists.txt)
  foreach(list IN LISTS modules_below)
    get_filename_component(folder ${list} DIRECTORY)
    file(GLOB theirs ${folder}/*.cpp)
    list(REMOVE_ITEM all ${theirs})
  endforeach()
  set(core ${all} ${M_SOURCES})
  list(FILTER core EXCLUDE REGEX "_(test|fuzz|main)\\.cpp$")
  set(tests ${all})
  list(FILTER tests INCLUDE REGEX "_test\\.cpp$")
  shoal_messages(core ${M_MESSAGES})
  shoal_messages(tests ${M_TEST_MESSAGES})
  list(TRANSFORM M_EXTERNAL PREPEND ext_)
  list(TRANSFORM M_TEST_EXTERNAL PREPEND ext_)

  shoal_batches(core ${NAME} ${core})
  if(core)
    add_library(${NAME} STATIC ${core})
    target_precompile_headers(${NAME} REUSE_FROM shoal_headers)
    shoal_optimize(${NAME})
    target_link_libraries(${NAME} PUBLIC ${M_LINKS} ${M_EXTERNAL})
  else()
    add_library(${NAME} INTERFACE)
    target_link_libraries(${NAME} INTERFACE ${M_LINKS} ${M_EXTERNAL})
  endif()
  shoal_register(${NAME} ${M_PURE})
  if(tests)
    shoal_test(${NAME}_test SOURCES ${tests} LINKS ${NAME} ${M_TEST_LINKS} ${M_TEST_EXTERNAL})
  endif()
endfunction()

# One gtest binary, run from the source folder so that tests find testdata/ beside them.
function(shoal_test NAME)
  cmake_parse_arguments(T "" "TIMEOUT" "SOURCES;LINKS" ${ARGN})
  if(NOT T_TIMEOUT)
    # Only a test that hangs should reach it, also on a machine that is slow or busy.
    set(T_TIMEOUT 600)
  endif()
  shoal_batches(T_SOURCES ${NAME} ${T_SOURCES})
  add_executable(${NAME} ${T_SOURCES})
  set(level O0)
  if(NAME IN_LIST SHOAL_OPTIMIZED_TESTS)
    set(level O1)
  endif()
  target_precompile_headers(${NAME} REUSE_FROM shoal_test_headers_${level})
  target_compile_options(${NAME} PRIVATE $<$<CONFIG:Release>:-${level}>)
  target_link_libraries(${NAME} PRIVATE ${T_LINKS} GTest::gtest GTest::gtest_main)
  add_test(NAME ${NAME} COMMAND ${NAME} WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(${NAME} PROPERTIES TIMEOUT ${T_TIMEOUT})
endfunction()

# A program. The sources that hold its main are named here and nowhere else. SMALL: static, without exceptions, and
# compiled for size.
function(shoal_program NAME)
  cmake_parse_arguments(P "SMALL" "" "SOURCES;LINKS;EXTERNAL" ${ARGN})
  list(TRANSFORM P_EXTERNAL PREPEND ext_)
  add_executable(${NAME} ${P_SOURCES})
  if(P_SMALL)
    target_compile_options(${NAME} PRIVATE -Os -fno-exceptions -fno-rtti -fno-sanitize=all)
    target_link_options(${NAME} PRIVATE -static -s -fno-sanitize=all)
  else()
    target_precompile_headers(${NAME} REUSE_FROM shoal_headers)
  endif()
  target_link_libraries(${NAME} PRIVATE ${P_LINKS} ${P_EXTERNAL})
  set_target_properties(${NAME} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
  shoal_register(${NAME} FALSE)
endfunction()

# The one-way rule, checked when the build is configured: links go left, pure links pure.
function(shoal_check_layers)
  get_property(modules GLOBAL PROPERTY SHOAL_MODULES)
  foreach(module IN LISTS modules)
    get_property(layer GLOBAL PROPERTY SHOAL_LAYER_${module})
    get_property(pure GLOBAL PROPERTY SHOAL_PURE_${module})
    list(FIND SHOAL_LAYERS ${layer} rank)
    get_target_property(links ${module} INTERFACE_LINK_LIBRARIES)
    get_target_property(private ${module} LINK_LIBRARIES)
    foreach(link IN LISTS links private)
      get_property(other GLOBAL PROPERTY SHOAL_LAYER_${link})
      if(other)
        list(FIND SHOAL_LAYERS ${other} other_rank)
        if(other_rank GREATER rank)
          message(FATAL_ERROR "${layer}/ module '${module}' links '${link}' of ${other}/, which stands to its right. "
                              "Move what it needs to the left, or the user to the right.")
        endif()
        get_property(other_pure GLOBAL PROPERTY SHOAL_PURE_${link})
        if(pure AND NOT other_pure)
          message(FATAL_ERROR "pure module '${module}' links '${link}', which is not PURE.")
        endif()
      elseif(pure AND link MATCHES "^ext_(caf|asio|openssl|rocksdb|nghttp2|cares)$")
        message(FATAL_ERROR "pure module '${module}' links ${link}: an effect cannot be reached from a decision.")
      endif()
    endforeach()
  endforeach()
endfunction()

# shoal_embed(VARIABLE NAMESPACE::FUNCTION file...): sets the variable to a generated source file that defines
#   std::span<const std::string_view> FUNCTION();        the contents of the files, which are texts or end in .so
#   std::span<const std::string_view> FUNCTION_names();  their names, without folders
function(shoal_embed VARIABLE FUNCTION)
  string(REGEX REPLACE "^.*::" "" name ${FUNCTION})
  set(source ${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp)
  set(script ${PROJECT_SOURCE_DIR}/tools/cmake/embed.cmake)
  add_custom_command(
    OUTPUT ${source}
    COMMAND ${CMAKE_COMMAND} -DSOURCE=${source} -DFUNCTION=${FUNCTION} "-DFILES=${ARGN}" -P ${script}
    DEPENDS ${ARGN} ${script} COMMENT "embed ${name}" VERBATIM)
  set(${VARIABLE} ${source} PARENT_SCOPE)
endfunction()

# Adds every folder below this one that has a CMakeLists.txt. Target names need no order in CMake.
function(shoal_subfolders)
  file(GLOB lists CONFIGURE_DEPENDS */CMakeLists.txt)
  foreach(list IN LISTS lists)
    get_filename_component(folder ${list} DIRECTORY)
    add_subdirectory(${folder})
  endforeach()
endfunction()

# C++ for internal messages (links, log, frames) by the stock capnp compiler:
# shoal_capnp(log_message log.capnp) makes a library whose header is "<folder>/log.capnp.h".
function(shoal_capnp NAME)
  set(sources)
  foreach(file IN LISTS ARGN)
    file(RELATIVE_PATH rel ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/${file})
    set(out ${PROJECT_BINARY_DIR}/generated/${rel})
    add_custom_command(
      OUTPUT ${out}.h ${out}.c++
      COMMAND capnp compile -I${PROJECT_SOURCE_DIR} -oc++:${PROJECT_BINARY_DIR}/generated
              --src-prefix=${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/${file}
      DEPENDS ${file} COMMENT "capnp ${rel}" VERBATIM)
    list(APPEND sources ${out}.c++ ${out}.h)
  endforeach()
  add_library(${NAME} STATIC ${sources})
  target_precompile_headers(${NAME} REUSE_FROM shoal_headers)
  target_link_libraries(${NAME} PUBLIC ext_capnp)
  shoal_register(${NAME} TRUE)
endfunction()

# shoal_protobuf(VARIABLE): compiles every *.capnp of this folder with the schema compiler, for messages of other programs
# that travel as protobuf. Sets the variable to the sources, for SOURCES of shoal_module. The header of a schema is
# "<folder>/<name>.hpp".
function(shoal_protobuf VARIABLE)
  file(GLOB schemas RELATIVE ${PROJECT_SOURCE_DIR} CONFIGURE_DEPENDS *.capnp)
  list(TRANSFORM schemas PREPEND ${PROJECT_SOURCE_DIR}/ OUTPUT_VARIABLE inputs)
  list(TRANSFORM schemas REPLACE "(.*)\\.capnp$" "${PROJECT_BINARY_DIR}/generated/\\1.hpp" OUTPUT_VARIABLE headers)
  list(TRANSFORM headers REPLACE "hpp$" "cpp" OUTPUT_VARIABLE tables)
  add_custom_command(
    OUTPUT ${headers} ${tables}
    COMMAND capnp compile -I. -o- ${schemas} | $<TARGET_FILE:capnpc-shoal> --out=${PROJECT_BINARY_DIR}/generated
    DEPENDS ${inputs} ${PROJECT_SOURCE_DIR}/schema/api.capnp capnpc-shoal
    WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} COMMENT "capnpc-shoal ${schemas}" VERBATIM)
  set_source_files_properties(${tables} PROPERTIES COMPILE_OPTIONS "${SHOAL_O1}")
  set(${VARIABLE} ${headers} ${tables} PARENT_SCOPE)
endfunction()
