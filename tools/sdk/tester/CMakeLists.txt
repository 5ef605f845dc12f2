# `shoal controller test`. It is a program of its own, because it contains the actors and controllers of shoald.
shoal_module(controller_tester
             LINKS controllers_testing controller_table controller_runner controller_project controller_manifests
               controller_protocol scenario rest mail patch http_client controller_sdk custom webhook
             EXTERNAL fmt)
shoal_program(shoal-controller-test SOURCES tester_main.cpp LINKS controller_tester EXTERNAL jemalloc)
set(planted ${PROJECT_SOURCE_DIR}/tools/sdk/with_python python3 ${CMAKE_CURRENT_SOURCE_DIR}/planted_test.py
            $<TARGET_FILE:shoal>)
add_test(NAME controller_tester_plain COMMAND ${planted} Plain)
# These take longer, so they run only with `tools/test --clients`.
add_test(NAME controller_tester_subtle CONFIGURATIONS Clients COMMAND ${planted} Subtle Correct BadInput Inputs Outside Versions
         Changes Names)
set_tests_properties(controller_tester_plain controller_tester_subtle PROPERTIES TIMEOUT 1800)
