# Real containers on a local cluster with containerd. Needs root.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
foreach(topic backups certificates device_plugins doctor drivers worker fields full_disk images kills logins monitoring node_contract nodes pressure)
  add_test(NAME container_${topic} COMMAND ${Python3_EXECUTABLE} -B ${topic}_test.py $<TARGET_FILE:shoal>
           WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(container_${topic} PROPERTIES TIMEOUT 1200)
endforeach()
# Only Debian's own interpreter finds the package python3-websocket.
add_test(NAME container_streams COMMAND /usr/bin/python3 -B streams_test.py $<TARGET_FILE:shoal>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(container_streams PROPERTIES TIMEOUT 1200)

# Only `tools/test --clients` compiles the drivers of Kubernetes' tests, with the flags of the conformance suite.
add_test(NAME upstream_drivers_build CONFIGURATIONS Clients
         COMMAND go build "-ldflags=-s -w" -o ${CMAKE_CURRENT_BINARY_DIR}/ ./csi_mock k8s.io/kubernetes/test/e2e/dra/test-driver
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}/../../conformance)
set_tests_properties(upstream_drivers_build PROPERTIES FIXTURES_SETUP upstream_drivers TIMEOUT 1800
                     ENVIRONMENT "CGO_ENABLED=0;GOFLAGS=-mod=readonly -trimpath -buildvcs=false")
add_test(NAME upstream_drivers CONFIGURATIONS Clients
         COMMAND ${Python3_EXECUTABLE} -B upstream_drivers_test.py $<TARGET_FILE:shoal>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(upstream_drivers PROPERTIES FIXTURES_REQUIRED upstream_drivers TIMEOUT 1200
                     ENVIRONMENT PROGRAMS=${CMAKE_CURRENT_BINARY_DIR})

shoal_long_tests(container_backups container_certificates container_device_plugins container_drivers container_fields container_full_disk
                 container_images container_kills container_logins container_monitoring container_node_contract container_nodes
                 container_doctor container_pressure container_streams)
shoal_sample_test(container_doctor COMMAND ${Python3_EXECUTABLE} -B doctor_test.py $<TARGET_FILE:shoal>
                  Doctor.test_a_machine_without_a_node_keeps_no_image Doctor.test_ok_needs_a_sandbox_that_has_run)
shoal_sample_test(container_fields COMMAND ${Python3_EXECUTABLE} -B fields_test.py $<TARGET_FILE:shoal>
                  Fields.test_command_environment_and_exit Fields.test_a_restricted_container
                  Fields.test_a_sub_path_cannot_leave_its_volume)
shoal_sample_test(container_images COMMAND ${Python3_EXECUTABLE} -B images_test.py $<TARGET_FILE:shoal>
                  Images.test_a_tenant_cannot_get_the_pushed_image_of_another_one)
