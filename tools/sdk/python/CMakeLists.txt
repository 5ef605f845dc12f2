# The tests of the SDK for Python. They need no shoald.
set(python ${PROJECT_SOURCE_DIR}/tools/sdk/with_python python3 -B)
add_test(NAME python_sdk COMMAND ${python} -m unittest schema_test session_test connect_test examples_test testing_test
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}/tests)
set_tests_properties(python_sdk PROPERTIES TIMEOUT 900)
