# The files of the package, which tools/package builds. cluster-tests/machine tests them as a whole.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME package_scripts COMMAND ${Python3_EXECUTABLE} -B scripts_test.py WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
