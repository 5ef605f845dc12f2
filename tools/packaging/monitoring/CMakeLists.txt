# Alert rules, a dashboard and chart values. cluster-tests/process/containers/monitoring_test.py checks that nodes serve their series.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME monitoring_files COMMAND ${Python3_EXECUTABLE} -B files_test.py WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
shoal_long_tests(monitoring_files)  # it downloads promtool
