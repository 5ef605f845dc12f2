# Tests and benchmarks of whole clusters. README.md lists the folders.
shoal_subfolders()
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME programs COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/harness/programs_test.py)
add_test(NAME callgrind COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/bench/callgrind_test.py)
