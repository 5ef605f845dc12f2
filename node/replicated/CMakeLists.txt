# Runs Ceph for the class replicated, and mounts its volumes (docs/internals/replicated-volumes.md).
shoal_module(node_replicated
             LINKS pool_rules replicated_rules network_kernel node_sync message_json runtime_mailbox spawn supervision
                   services guard_page json logging
             TEST_LINKS controllers_testing)
shoal_subfolders()

file(GLOB scripts CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} shoal-ceph shoal_ceph/*.py)
foreach(script IN LISTS scripts)
  list(APPEND copies ${PROJECT_BINARY_DIR}/bin/${script})
  add_custom_command(OUTPUT ${PROJECT_BINARY_DIR}/bin/${script} DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${script}
                     COMMAND ${CMAKE_COMMAND} -E copy ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${PROJECT_BINARY_DIR}/bin/${script})
endforeach()
add_custom_target(shoal-ceph DEPENDS ${copies})

find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME shoal_ceph_test COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/shoal_ceph_test.py)
