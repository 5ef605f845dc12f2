# The judges of tools/release-check, their runner and their results.
add_executable(sanitizer-canary EXCLUDE_FROM_ALL canary_main.cpp)
target_link_libraries(sanitizer-canary PRIVATE Threads::Threads)
set_target_properties(sanitizer-canary PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)

find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME release_check COMMAND ${Python3_EXECUTABLE} -B release_check_test.py
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(release_check PROPERTIES TIMEOUT 600)
