# Tests the rules that no compiler checks, and checks the source tree against them.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME tidy COMMAND ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/tools/tidy --quick)
add_test(NAME tidy_test COMMAND ${Python3_EXECUTABLE} -B tidy_test.py
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME tidy_checkers_test COMMAND ${Python3_EXECUTABLE} -B standard_test.py
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME build_costs_test COMMAND ${Python3_EXECUTABLE} -B build_costs_test.py
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME every_story_has_its_test
         COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/stories.py ${PROJECT_SOURCE_DIR})
