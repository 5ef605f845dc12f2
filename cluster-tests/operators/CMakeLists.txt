# `shoal test-operator` with a small operator of our own. The script `run` has the slow checks.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME test_operator COMMAND ${Python3_EXECUTABLE} -B test_operator_test.py $<TARGET_FILE:shoal>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
# It runs alone: it starts several clusters at once, and would mistake a starved operator for an
# idle one.
set_tests_properties(test_operator PROPERTIES TIMEOUT 900 RUN_SERIAL TRUE)
shoal_long_tests(test_operator)
