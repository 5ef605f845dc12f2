# The build rules every folder uses. A module is a folder with a CMakeLists.txt; a subfolder without one belongs to the
# module above it. The *.cpp of a module go into a library, and its *_test.cpp into the test program of that library
# (libraries.cmake). docs/decisions/0014-batches.md has the reasons and the measurements.

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # there are none, and a scan would preprocess each source twice
set(CMAKE_POSITION_INDEPENDENT_CODE OFF)
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Develop CACHE STRING "Develop (default), Release, Debug, Asan, Tsan, Coverage" FORCE)
endif()
# -Og without the passes that cost the most time (docs/decisions/0014-batches.md).
set(CMAKE_CXX_FLAGS_DEVELOP "-Og -DNDEBUG -D_GLIBCXX_ASSERTIONS -fno-guess-branch-probability -fno-tree-fre \
-fno-forward-propagate -fno-cprop-registers -fno-shrink-wrap -fno-reorder-blocks -fno-dce -fno-ipa-pure-const \
-fno-ipa-reference -fno-ipa-profile")
# CHECK stays on in every build type, so NDEBUG only removes the standard library's own asserts. -g1 gives the
# package of debug symbols the files and lines for backtraces.
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -g1 -DNDEBUG -fstack-protector-strong -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2 -D_GLIBCXX_ASSERTIONS")
set(CMAKE_CXX_FLAGS_DEBUG "-O0 -g -D_GLIBCXX_ASSERTIONS")
# With the checks for null pointers, g++ cannot compare the address of a function at compile time. The other checks that
# are off mostly repeat those of the address sanitizer.
set(CMAKE_CXX_FLAGS_ASAN "-Og -g1 -D_GLIBCXX_ASSERTIONS -fno-omit-frame-pointer -fsanitize=address,undefined \
-fno-sanitize=null,nonnull-attribute,returns-nonnull-attribute,object-size,pointer-overflow,vptr")
set(CMAKE_CXX_FLAGS_TSAN "-Og -g1 -fsanitize=thread")
# For tools/dev/coverage, with clang. Unlike g++, it can keep the counters in a mapped file, where they survive SIGKILL.
# All processes of a program (%m) map one file (%c). Its path is compiled in, because some start with an empty environment.
set(CMAKE_CXX_FLAGS_COVERAGE "-O1 -DNDEBUG -fprofile-instr-generate=/tmp/shoal-coverage/%m%c.profraw -fcoverage-mapping \
-mllvm=-runtime-counter-relocation -Qunused-arguments -Wno-deprecated-declarations")
# As a shared library beside ASan, UBSan ignores log_path, on which tools/dev/release/sanitized relies.
set(CMAKE_EXE_LINKER_FLAGS_ASAN "-static-libasan -static-libubsan")

# The two builds of tools/dev/optimize. They share a folder, because g++ keeps each profile beside its object file.
set(SHOAL_PROFILE "" CACHE STRING "generate: the programs record a profile; use: optimize with it, and at link time")
if(SHOAL_PROFILE STREQUAL generate)
  string(APPEND CMAKE_CXX_FLAGS " -fprofile-generate")
  add_link_options(-Wl,--undefined=__gcov_dump)  # for node/main.cpp
elseif(SHOAL_PROFILE STREQUAL use)
  # Threads race for the counters, so the profile needs correction.
  string(APPEND CMAKE_CXX_FLAGS " -fprofile-use -fprofile-correction -Wno-missing-profile -flto=auto")
endif()

find_program(SHOAL_MOLD mold)
if(SHOAL_MOLD AND NOT SHOAL_PROFILE STREQUAL use)
  add_link_options(-fuse-ld=mold)
endif()
find_program(SHOAL_CCACHE ccache)
option(SHOAL_USE_CCACHE "Compile through ccache when it is installed" ON)
if(SHOAL_CCACHE AND SHOAL_USE_CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  # ccache caches compilations that use a precompiled header only with these two settings.
  set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_SLOPPINESS=pch_defines,time_macros ${SHOAL_CCACHE})
  set(CMAKE_C_COMPILER_LAUNCHER ${SHOAL_CCACHE})
endif()

# Sources are compiled in batches, because neighbours parse the same headers and instantiate the same templates. Sources
# that share a batch also share their unnamed namespaces; `tools/tidy` names clashes before the compiler does.
set(SHOAL_BATCH_KB 512 CACHE STRING "Sources compiled together, in KiB; 0: each file alone")

add_compile_options(-Wall -Wextra -Werror=switch -Wno-unused-parameter -Wno-missing-field-initializers
                    -ffunction-sections -fdata-sections)
# g++ collects its garbage when its heap has twice this size. The largest batches then need 1.8 GB. Where each core has
# 3 GiB, they may keep their garbage instead, which takes about 6% less time.
function(shoal_compiler_heap_kb VARIABLE)
  cmake_host_system_information(RESULT mib QUERY TOTAL_PHYSICAL_MEMORY)
  cmake_host_system_information(RESULT cores QUERY NUMBER_OF_LOGICAL_CORES)
  foreach(file /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes)  # the limit of a container
    if(EXISTS ${file})
      file(STRINGS ${file} bytes REGEX "^[0-9]+$")
      if(bytes)
        math(EXPR limit "${bytes} / 1048576")
        if(limit LESS mib)
          set(mib ${limit})
        endif()
      endif()
    endif()
  endforeach()
  math(EXPR ample "${cores} * 3072")
  if(mib LESS ample)
    set(${VARIABLE} 524288 PARENT_SCOPE)
  else()
    set(${VARIABLE} 1310720 PARENT_SCOPE)
  endif()
endfunction()
shoal_compiler_heap_kb(heap_kb)
# Only g++ knows these options. The preset "editor" has no batches, so clangd accepts its commands.
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND NOT SHOAL_BATCH_KB EQUAL 0)
  add_compile_options(-Wno-subobject-linkage  # private types in a batch: the compiler takes its sources for headers
                      -fno-semantic-interposition
                      -fpch-preprocess  # names the precompiled header in preprocessed text, which ccache reads
                      --param=ggc-min-heapsize=${heap_kb})
endif()
add_link_options(-Wl,--gc-sections -Wl,-z,relro,-z,now -Wl,--build-id)
include_directories(${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR}/generated)

find_package(Threads REQUIRED)
find_package(GTest REQUIRED)
set(Python3_FIND_UNVERSIONED_NAMES FIRST)  # the tests use the same python3 as the scripts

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
shoal_external(curl LIBS curl)
shoal_external(unbound LIBS unbound)
shoal_external(resolv LIBS resolv)  # pure modules may use its ns_ functions, which only read and write buffers
shoal_external(asio LIBS Threads::Threads DEFINES BOOST_ASIO_NO_DEPRECATED)
shoal_external(options LIBS boost_program_options)
shoal_external(simdjson LIBS simdjson)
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

# Sources include what they use as if there were no precompiled header. <iostream> stays out, because each object that
# includes it starts the streams.
set(SHOAL_STANDARD_HEADERS <algorithm> <array> <atomic> <charconv> <chrono> <cstdint> <cstring> <deque> <filesystem>
                           <functional> <map> <memory> <mutex> <optional> <set> <span> <sstream> <string> <string_view>
                           <system_error> <tuple> <unordered_map> <utility> <variant> <vector> <fmt/format.h>)
# Nearly all batches outside of schema/ include these.
set(SHOAL_COMMON_HEADERS <schema/base/json/value.hpp> <schema/base/json/writer.hpp> <schema/base/result.hpp>
                         <schema/kinds/core/core.hpp> <schema/kinds/core/node.hpp> <schema/kinds/core/pod.hpp>
                         <schema/kinds/core/service.hpp> <schema/kinds/kind_table.hpp>)
list(APPEND SHOAL_STANDARD_HEADERS <tools/dev/cmake/kj_operators.hpp>)
# The preset "editor" precompiles nothing. Its sources get the standard headers from this file instead.
if(CMAKE_DISABLE_PRECOMPILE_HEADERS)
  list(TRANSFORM SHOAL_STANDARD_HEADERS PREPEND "#include " OUTPUT_VARIABLE includes)
  list(JOIN includes "\n" includes)
  file(CONFIGURE OUTPUT prelude.hpp CONTENT "${includes}\n")
  add_compile_options($<$<COMPILE_LANGUAGE:CXX>:-include${PROJECT_BINARY_DIR}/prelude.hpp>)
endif()
function(shoal_precompile NAME)
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/${NAME}.cpp CONTENT "")
  add_library(${NAME} OBJECT EXCLUDE_FROM_ALL ${PROJECT_BINARY_DIR}/${NAME}.cpp)
  target_precompile_headers(${NAME} PRIVATE ${SHOAL_STANDARD_HEADERS} ${ARGN})
endfunction()
shoal_precompile(standard_headers)
if(CMAKE_BUILD_TYPE STREQUAL Develop AND CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  set(extern_templates <schema/base/instances/common_templates.hpp>)
endif()
shoal_precompile(common_headers ${SHOAL_COMMON_HEADERS} ${extern_templates})
shoal_precompile(test_headers ${SHOAL_COMMON_HEADERS} <gtest/gtest.h>)
target_link_libraries(test_headers PRIVATE GTest::gtest)
# Optimizing the tests themselves would cost more time than it saves.
set(SHOAL_TEST_OPTIONS $<$<CONFIG:Release>:-Og> $<$<CONFIG:Release>:-g0>)
target_compile_options(test_headers PRIVATE ${SHOAL_TEST_OPTIONS})
# Generating all files takes a few seconds, so everything but the schema compiler waits for all of them.
add_custom_target(generated_files)
add_dependencies(common_headers generated_files)
add_dependencies(test_headers generated_files)

function(shoal_use_precompiled_header TARGET)
  if(CMAKE_CURRENT_SOURCE_DIR MATCHES "^${PROJECT_SOURCE_DIR}/schema/")
    target_precompile_headers(${TARGET} REUSE_FROM standard_headers)
  else()
    target_precompile_headers(${TARGET} REUSE_FROM common_headers)
  endif()
  if(NOT "${TARGET}" MATCHES "^(libbase|libcompiler|capnpc-shoal)$")
    add_dependencies(${TARGET} generated_files)
  endif()
endfunction()

include(${CMAKE_CURRENT_LIST_DIR}/emulation.cmake)
include(${CMAKE_CURRENT_LIST_DIR}/libraries.cmake)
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

# shoal_add_batches(TARGET source...): compiles the sources as a part of the target. Batches include their sources
# relative to the repository's root, so that ccache finds them from any clone.
function(shoal_add_batches TARGET)
  if(SHOAL_BATCH_KB EQUAL 0)
    # The rules that generate sources are in other folders than the target.
    set(generated ${ARGN})
    list(FILTER generated INCLUDE REGEX "^${PROJECT_BINARY_DIR}/")
    set_source_files_properties(${generated} TARGET_DIRECTORY ${TARGET} PROPERTIES GENERATED ON)
    target_sources(${TARGET} PRIVATE ${ARGN})
    return()
  endif()
  set(kb ${SHOAL_BATCH_KB})
  if("${TARGET}" STREQUAL libcontrollers)
    math(EXPR kb "${kb} / 5")  # after a change to a controller, its test runs within 30 s
  endif()
  set(total 0)
  foreach(source IN LISTS ARGN)
    shoal_weight(size ${source})
    math(EXPR total "${total} + ${size}")
  endforeach()
  # The batches get about the same size. Rounding keeps their boundaries in place while files grow a little.
  math(EXPR count "${total} / (${kb} * 1024 + 1) + 1")
  math(EXPR limit "(${total} / ${count} + 16383) / 16384 * 16384")
  set(number 0)
  set(filled 0)
  foreach(source IN LISTS ARGN)
    if(filled GREATER_EQUAL limit)
      math(EXPR number "${number} + 1")
      set(filled 0)
    endif()
    shoal_weight(size ${source})
    math(EXPR filled "${filled} + ${size}")
    foreach(root ${PROJECT_BINARY_DIR}/generated ${PROJECT_SOURCE_DIR})
      string(REPLACE "${root}/" "" source ${source})
    endforeach()
    string(APPEND text_${number} "#include \"${source}\"\n")
  endforeach()
  foreach(batch RANGE ${number})
    set(file ${PROJECT_BINARY_DIR}/batches/${TARGET}_${batch}.cpp)
    file(CONFIGURE OUTPUT ${file} CONTENT "${text_${batch}}" @ONLY)
    target_sources(${TARGET} PRIVATE ${file})
  endforeach()
endfunction()

# The size of a source in bytes, rounded up to KiB. A generated source does not exist yet, and counts as a large one.
function(shoal_weight VARIABLE SOURCE)
  set(size 8192)
  string(FIND ${SOURCE} ${PROJECT_BINARY_DIR}/ position)
  if(NOT position EQUAL 0)
    file(SIZE ${SOURCE} size)
  endif()
  math(EXPR size "(${size} / 1024 + 1) * 1024")
  set(${VARIABLE} ${size} PARENT_SCOPE)
endfunction()

# Sets the variable to the library of the current folder.
function(shoal_library_here VARIABLE)
  file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR})
  while(folder)
    foreach(row IN LISTS SHOAL_LIBRARIES)
      if("${row} " MATCHES "^([a-z0-9_]+).* ${folder} ")
        set(${VARIABLE} ${CMAKE_MATCH_1} PARENT_SCOPE)
        return()
      endif()
    endforeach()
    get_filename_component(folder ${folder} DIRECTORY)
  endwhile()
  message(FATAL_ERROR "${CMAKE_CURRENT_SOURCE_DIR} belongs to no library. Add it to tools/dev/cmake/libraries.cmake.")
endfunction()

# Notes the files of a module for shoal_finish(), and lets the target wait for those that are generated.
function(shoal_collect TARGET MODULE)
  set(generated)
  foreach(file IN LISTS ARGN)
    string(FIND ${file} ${PROJECT_BINARY_DIR}/ position)
    if(position EQUAL 0)
      list(APPEND generated ${file})
    endif()
  endforeach()
  if(generated)
    add_custom_target(${MODULE}_generated DEPENDS ${generated})
    add_dependencies(${TARGET} ${MODULE}_generated)
    add_dependencies(generated_files ${MODULE}_generated)
  endif()
  list(FILTER ARGN INCLUDE REGEX "\\.c(pp|\\+\\+)$")
  set_property(TARGET ${TARGET} APPEND PROPERTY SHOAL_SOURCES ${ARGN})
endfunction()

# shoal_module(raft PURE LINKS base EXTERNAL fmt TEST_LINKS raft_testing)
#   PURE         the module makes decisions only: it may link pure modules only, and no CAF, no sockets
#   LINKS        modules this one uses       EXTERNAL  third-party libraries it uses (ext_ names)
#   TEST_LINKS   what the tests use besides; TEST_EXTERNAL likewise
#   MESSAGES     its files in schema/messages; TEST_MESSAGES: those of its tests
#   SOURCES      generated files
#   LONG_TESTS   GoogleTest's patterns for the tests that only `tools/test --long` runs, as NAME_long_test
# The tests of the module become the test NAME_test. SHOAL_TESTS is set to the program that contains them.
function(shoal_module NAME)
  cmake_parse_arguments(M "PURE" "" "LINKS;EXTERNAL;TEST_LINKS;TEST_EXTERNAL;SOURCES;MESSAGES;TEST_MESSAGES;LONG_TESTS"
                        ${ARGN})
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
  list(TRANSFORM M_EXTERNAL PREPEND ext_)
  list(TRANSFORM M_TEST_EXTERNAL PREPEND ext_)
  shoal_add_module(${NAME} ${M_PURE} "${core}" "${M_LINKS};${M_EXTERNAL}")
  if(tests)
    shoal_add_tests(${NAME} "${tests}" "${M_TEST_MESSAGES}" "${NAME};${M_TEST_LINKS};${M_TEST_EXTERNAL}" ${M_LONG_TESTS})
    set(SHOAL_TESTS ${SHOAL_TESTS} PARENT_SCOPE)
  endif()
endfunction()

# The target of a module only stands for its library, libNAME.
function(shoal_add_module NAME PURE FILES LINKS)
  shoal_library_here(library)
  set(library lib${library})
  if(NOT TARGET ${library})
    add_library(${library} STATIC EXCLUDE_FROM_ALL)
    set_target_properties(${library} PROPERTIES PREFIX "" ARCHIVE_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib)
    shoal_use_precompiled_header(${library})
    set_property(GLOBAL APPEND PROPERTY SHOAL_BATCHED_TARGETS ${library})
  endif()
  shoal_collect(${library} ${NAME} ${FILES})
  set_property(TARGET ${library} APPEND PROPERTY SHOAL_LINKS ${LINKS})
  add_library(${NAME} INTERFACE)
  target_link_libraries(${NAME} INTERFACE ${library})
  set_target_properties(${NAME} PROPERTIES SHOAL_LIBRARY ${library} SHOAL_LINKS "${LINKS}" SHOAL_SOURCES "${FILES}")
  shoal_register(${NAME} ${PURE})
endfunction()

# The tests of each module run in a process of their own, in the folder of the module. Further arguments are LONG_TESTS.
function(shoal_add_tests MODULE FILES MESSAGES LINKS)
  shoal_library_here(library)
  set(program ${library}_tests)
  if(NOT TARGET ${program})
    add_executable(${program})
    set_target_properties(${program} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests)
    target_precompile_headers(${program} REUSE_FROM test_headers)
    target_compile_options(${program} PRIVATE ${SHOAL_TEST_OPTIONS})
    target_link_libraries(${program} PRIVATE test_main GTest::gtest)
    set_property(GLOBAL APPEND PROPERTY SHOAL_BATCHED_TARGETS ${program})
  endif()
  set(modules ${PROJECT_BINARY_DIR}/tests/modules/${MODULE})
  list(JOIN FILES "\n" lines)
  file(CONFIGURE OUTPUT ${modules} CONTENT "${CMAKE_CURRENT_SOURCE_DIR}\n${lines}\n" @ONLY)
  shoal_messages(FILES ${MESSAGES})
  shoal_collect(${program} ${MODULE}_test ${FILES})
  set_property(TARGET ${program} APPEND PROPERTY SHOAL_LINKS ${LINKS})
  if(ARGN)
    list(JOIN ARGN : long)
    add_test(NAME ${MODULE}_long_test COMMAND ${program} ${MODULE} --gtest_filter=${long})
    set_tests_properties(${MODULE}_long_test PROPERTIES TIMEOUT 3600 COST 300 LABELS "${program};long")
  endif()
  set(filter)
  string(JOIN : excluded ${ARGN} ${SHOAL_TESTS_NOT_EMULATED})
  if(excluded)
    set(filter --gtest_filter=-${excluded})
  endif()
  add_test(NAME ${MODULE}_test COMMAND ${program} ${MODULE} ${filter})
  # Only a test that hangs should reach the timeout, also on a machine that is slow or busy.
  # Sanitizers and qemu-user are about ten times slower.
  set(timeout_s 600)
  if(CMAKE_BUILD_TYPE MATCHES "^[AT]san$" OR SHOAL_EMULATED)
    set(timeout_s 3600)
  endif()
  set_tests_properties(${MODULE}_test PROPERTIES TIMEOUT ${timeout_s} LABELS ${program})
  set(SHOAL_TESTS ${program} PARENT_SCOPE)
endfunction()

# shoal_long_tests(test...): only `tools/test --long` runs these tests, or `tools/test -R` if it names them.
function(shoal_long_tests)
  set_property(TEST ${ARGN} APPEND PROPERTY LABELS long)
endfunction()

# shoal_sample_test(TEST COMMAND word...): adds TEST_sample, a part of a long test that is quick enough for every run.
function(shoal_sample_test TEST)
  add_test(NAME ${TEST}_sample ${ARGN} WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(${TEST}_sample PROPERTIES TIMEOUT 600)
endfunction()

# Gives the libraries and the test programs their batches and links, when all modules are known.
function(shoal_finish)
  get_property(targets GLOBAL PROPERTY SHOAL_BATCHED_TARGETS)
  foreach(target IN LISTS targets)
    get_property(sources TARGET ${target} PROPERTY SHOAL_SOURCES)
    shoal_add_batches(${target} ${sources})
    get_property(names TARGET ${target} PROPERTY SHOAL_LINKS)
    set(links)
    foreach(name IN LISTS names)
      if(TARGET "${name}")
        get_property(library TARGET ${name} PROPERTY SHOAL_LIBRARY)
        if(library)
          set(name ${library})
        endif()
      endif()
      list(APPEND links ${name})
    endforeach()
    list(REMOVE_DUPLICATES links)
    list(REMOVE_ITEM links ${target})
    target_link_libraries(${target} PUBLIC ${links})
  endforeach()
  shoal_check_layers()
endfunction()

add_custom_target(on_demand_programs)

# A program. The sources that hold its main are named here and nowhere else.
#   SMALL      static, and compiled for size
#   ON_DEMAND  only long tests or benchmarks need it: it is a part of the target on_demand_programs, and not of all
function(shoal_program NAME)
  cmake_parse_arguments(P "SMALL;ON_DEMAND" "" "SOURCES;LINKS;EXTERNAL" ${ARGN})
  list(TRANSFORM P_EXTERNAL PREPEND ext_)
  add_executable(${NAME})
  list(TRANSFORM P_SOURCES PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/ REGEX "^[^/]")
  shoal_add_batches(${NAME} ${P_SOURCES})
  if(P_ON_DEMAND)
    set_target_properties(${NAME} PROPERTIES EXCLUDE_FROM_ALL TRUE)
    add_dependencies(on_demand_programs ${NAME})
  endif()
  if(P_SMALL)
    target_compile_options(${NAME} PRIVATE -Os -fno-rtti -fno-sanitize=all)
    target_compile_options(${NAME} PRIVATE  # the others get it with the precompiled headers
                           $<$<COMPILE_LANGUAGE:CXX>:-include${PROJECT_SOURCE_DIR}/tools/dev/cmake/kj_operators.hpp>)
    target_link_options(${NAME} PRIVATE -static -fno-sanitize=all)
  else()
    shoal_use_precompiled_header(${NAME})
    # The package has private libraries. Unlike the newer RUNPATH, RPATH also applies to the libraries that they load.
    set_target_properties(${NAME} PROPERTIES INSTALL_RPATH $ORIGIN/../lib/shoal/lib BUILD_WITH_INSTALL_RPATH ON)
    target_link_options(${NAME} PRIVATE -Wl,--disable-new-dtags)
  endif()
  set_target_properties(${NAME} PROPERTIES SHOAL_LINKS "${P_LINKS}")
  target_link_libraries(${NAME} PRIVATE ${P_LINKS} ${P_EXTERNAL})
  set_target_properties(${NAME} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
  shoal_register(${NAME} FALSE)
endfunction()

# shoal_python_program(shoal-NAME): copies this script of the current folder, and its modules in shoal_NAME/, to bin/.
function(shoal_python_program NAME)
  string(REPLACE - _ modules ${NAME})
  file(GLOB scripts CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} ${NAME} ${modules}/*.py)
  foreach(script IN LISTS scripts)
    list(APPEND copies ${PROJECT_BINARY_DIR}/bin/${script})
    add_custom_command(OUTPUT ${PROJECT_BINARY_DIR}/bin/${script} DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${script}
                       COMMAND ${CMAKE_COMMAND} -E copy ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${PROJECT_BINARY_DIR}/bin/${script})
  endforeach()
  add_custom_target(${NAME} ALL DEPENDS ${copies})
endfunction()

# The one-way rule, checked when the build is configured: links go left, pure links pure.
function(shoal_check_layers)
  get_property(modules GLOBAL PROPERTY SHOAL_MODULES)
  foreach(module IN LISTS modules)
    get_property(layer GLOBAL PROPERTY SHOAL_LAYER_${module})
    get_property(pure GLOBAL PROPERTY SHOAL_PURE_${module})
    list(FIND SHOAL_LAYERS ${layer} rank)
    get_property(links TARGET ${module} PROPERTY SHOAL_LINKS)
    foreach(link IN LISTS links)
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
#   std::span<const std::string_view> FUNCTION();        the contents of the files, which are texts
#   std::span<const std::string_view> FUNCTION_names();  their names, without folders
function(shoal_embed VARIABLE FUNCTION)
  string(REGEX REPLACE "^.*::" "" name ${FUNCTION})
  set(source ${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp)
  set(script ${PROJECT_SOURCE_DIR}/tools/dev/cmake/embed.cmake)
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
  shoal_add_module(${NAME} TRUE "${sources}" ext_capnp)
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
  set(${VARIABLE} ${headers} ${tables} PARENT_SCOPE)
endfunction()
