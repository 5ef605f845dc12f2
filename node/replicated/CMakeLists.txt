# Runs Ceph for the class replicated, and mounts its volumes (docs/internals/replicated-volumes.md).
shoal_module(node_replicated
             LINKS pool_rules replicated_rules network_kernel node_sync message_json runtime_mailbox spawn supervision
                   services guard_page json logging
             TEST_LINKS controllers_testing)
shoal_subfolders()

shoal_python_program(shoal-ceph)

find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME shoal_ceph_test COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/shoal_ceph_test.py)
