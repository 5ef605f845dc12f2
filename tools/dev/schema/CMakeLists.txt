# The importer of kinds, which writes first versions of schema files.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME schema_import_test COMMAND ${Python3_EXECUTABLE} -B import_test.py
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
