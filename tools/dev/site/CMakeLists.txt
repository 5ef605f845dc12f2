# The documentation site, the man pages, and their test.
shoal_program(shoal-openapi SOURCES openapi_main.cpp LINKS openapi)
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME site COMMAND ${Python3_EXECUTABLE} -B site_test.py $<TARGET_FILE_DIR:shoal>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(site PROPERTIES TIMEOUT 600)
add_test(NAME workflows CONFIGURATIONS Clients COMMAND ${PROJECT_SOURCE_DIR}/tools/dev/actionlint)
