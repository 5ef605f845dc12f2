# Tests with real clients. Each version of kubectl talks to a follower of a three-node cluster.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
set(story ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/client_story.py)
add_test(NAME client_story_test COMMAND ${Python3_EXECUTABLE} -B client_story_test.py
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})

# Recorded requests, against a node without controllers.
add_test(NAME recording_test COMMAND ${Python3_EXECUTABLE} -B recording_test.py
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME generation_test COMMAND ${Python3_EXECUTABLE} -B generation_test.py
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME recorded_behaviour
         COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/replay
                 --programs $<TARGET_FILE_DIR:shoald>)
set_tests_properties(recorded_behaviour PROPERTIES TIMEOUT 1200)

# Bundles in the style of well-known operators, applied with kubectl to a node without controllers.
add_test(NAME bundles
         COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/bundles/run
                 --programs $<TARGET_FILE_DIR:shoald>)
set_tests_properties(bundles PROPERTIES TIMEOUT 1200)

add_test(NAME clients_up COMMAND ${story} up)
add_test(NAME clients_down COMMAND ${story} down)
set_tests_properties(clients_up PROPERTIES FIXTURES_SETUP clients TIMEOUT 600)
set_tests_properties(clients_down PROPERTIES FIXTURES_CLEANUP clients TIMEOUT 300)
set(stories ${CMAKE_CURRENT_SOURCE_DIR}/stories)
file(GLOB kubectl_stories CONFIGURE_DEPENDS ${stories}/*.txt)
list(FILTER kubectl_stories EXCLUDE REGEX "/(helm|java|javascript|python)\\.txt$")
foreach(file IN LISTS kubectl_stories)
  get_filename_component(name ${file} NAME_WE)
  add_test(NAME kubectl_${name} COMMAND ${story} run ${file})
  list(APPEND tests kubectl_${name})
endforeach()
# The DaemonSet would count the Node of the other story, and the drain would find its pod.
set_tests_properties(kubectl_daemon_sets kubectl_nodes PROPERTIES RESOURCE_LOCK story_node)

# Clients that Debian lacks, or that take minutes to install. Only `tools/test --clients` runs these tests.
add_test(NAME helm CONFIGURATIONS Clients COMMAND ${story} run ${stories}/helm.txt)
list(APPEND tests helm)
set(bin ${CMAKE_CURRENT_BINARY_DIR})
add_test(NAME python_build CONFIGURATIONS Clients
         COMMAND ${Python3_EXECUTABLE} -m pip install --quiet --upgrade --target ${bin}/python kubernetes==37.0.3)
# npm would keep its old copy of the program, and Maven the old versions of the libraries.
set(into_empty_folder sh -c "rm -rf \"$0\" && exec \"$@\"")
add_test(NAME javascript_build CONFIGURATIONS Clients
         COMMAND ${into_empty_folder} ${bin}/javascript npm install --silent --install-links --prefix ${bin}/javascript
                 ${CMAKE_CURRENT_SOURCE_DIR}/javascript_client)
add_test(NAME java_build CONFIGURATIONS Clients
         COMMAND ${into_empty_folder} ${bin}/java mvn --quiet --batch-mode --file ${CMAKE_CURRENT_SOURCE_DIR}/java_client/pom.xml
                 dependency:copy-dependencies -DoutputDirectory=${bin}/java)
foreach(name java javascript python)
  set_tests_properties(${name}_build PROPERTIES FIXTURES_SETUP libraries TIMEOUT 900)
  add_test(NAME client_${name} CONFIGURATIONS Clients COMMAND ${story} run ${stories}/${name}.txt)
  list(APPEND tests client_${name})
endforeach()
set_tests_properties(${tests} PROPERTIES TIMEOUT 600 FIXTURES_REQUIRED clients)

# One story through the API port of a worker, which passes connections on to replicas.
add_test(NAME worker_stories COMMAND ${story} worker ${stories}/watch.txt)
set_tests_properties(worker_stories PROPERTIES TIMEOUT 600)
list(APPEND tests worker_stories)

# The same while the leader is killed again and again, with the oldest kubectl that supports Kubernetes 1.37.
# npm fetches it. Without npm, the newest one is used.
add_test(NAME leader_kills
         COMMAND ${story} kill-leaders ${stories}/many_objects.txt ${stories}/apply_more.txt)
# Without stories that talk to all nodes, measure times, or expect an Event that a killed node may not have written yet.
list(FILTER kubectl_stories EXCLUDE REGEX "/(custom_resources|discovery|faults|pod_events|shoal_resources)\\.txt$")
add_test(NAME client_leader_kills CONFIGURATIONS Clients
         COMMAND ${story} kill-leaders ${kubectl_stories} ${stories}/helm.txt ${stories}/javascript.txt
                 ${stories}/python.txt)
set_tests_properties(leader_kills PROPERTIES TIMEOUT 600)
set_tests_properties(client_leader_kills PROPERTIES TIMEOUT 1800)
set_tests_properties(client_java client_javascript client_python client_leader_kills
                     PROPERTIES FIXTURES_REQUIRED "clients;libraries")

set_tests_properties(clients_up clients_down ${tests} leader_kills client_leader_kills PROPERTIES ENVIRONMENT
  "SHOAL=$<TARGET_FILE:shoal>;CLUSTER_FILE=${bin}/cluster;PROGRAMS=${bin}")
find_program(NPM npm)
if(NPM)
  set_property(TEST leader_kills client_leader_kills APPEND PROPERTY ENVIRONMENT KUBECTL_VERSION=1.35)
endif()

# Stories that need simulated pods, or drain nodes, have clusters of their own.
set(own ${CMAKE_CURRENT_SOURCE_DIR}/workloads)
add_test(NAME workloads_why COMMAND ${story} own simulated ${own}/why.txt ${own}/rollback.txt)
add_test(NAME workloads_autoscaler COMMAND ${story} own simulated ${own}/autoscaler.txt)
add_test(NAME workloads_moves COMMAND ${story} own process ${own}/follow_config.txt ${own}/moves.txt)
set_tests_properties(workloads_why workloads_autoscaler workloads_moves PROPERTIES TIMEOUT 900
                     ENVIRONMENT "SHOAL=$<TARGET_FILE:shoal>")

# Programs in Go are compiled with the flags and versions of the conformance suite, because Go keeps compiled packages.
add_test(NAME go_clients_build CONFIGURATIONS Clients
         COMMAND go build -o ${bin}/ ./client_go ./cloud_controller ./operator
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}/go_clients)
set_tests_properties(go_clients_build PROPERTIES FIXTURES_SETUP go_clients TIMEOUT 1800
                     ENVIRONMENT "CGO_ENABLED=0;GOFLAGS=-trimpath -buildvcs=false")
foreach(name cloud_controller go_clients)
  add_test(NAME ${name} CONFIGURATIONS Clients
           COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py
                   $<TARGET_FILE:shoald> $<TARGET_FILE:shoal>)
endforeach()
set_tests_properties(cloud_controller go_clients PROPERTIES FIXTURES_REQUIRED go_clients TIMEOUT 1200
                     ENVIRONMENT PROGRAMS=${bin})

# Porcupine and `shoal chaos check` must agree on the history of a real run, and on falsified copies of it.
add_test(NAME porcupine CONFIGURATIONS Clients
         COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/porcupine_agrees
                 --programs $<TARGET_FILE_DIR:shoald>)
set_tests_properties(porcupine PROPERTIES TIMEOUT 1800)

# The programs of tools/envtest, without and with controller-runtime.
add_test(NAME envtest COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/envtest_test.py)
add_test(NAME controller_runtime CONFIGURATIONS Clients
         COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/controller_runtime)
file(RELATIVE_PATH build ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})
set_tests_properties(envtest controller_runtime PROPERTIES ENVIRONMENT "SHOAL_NO_BUILD=1;SHOAL_BUILD_DIR=${build}")
set_tests_properties(controller_runtime PROPERTIES TIMEOUT 3600)

# The fixtures of the Pod Security Standards. Go fetches them.
add_test(NAME pod_security_fixtures CONFIGURATIONS Clients
         COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/pod_security_test.py $<TARGET_FILE:shoald>)
set_tests_properties(pod_security_fixtures PROPERTIES TIMEOUT 900)

# `shoal check` and `shoal import`, against a real Kubernetes. It runs alone, because it judges the downtime.
add_test(NAME moving CONFIGURATIONS Clients
         COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/moving/run --programs $<TARGET_FILE_DIR:shoald>)
set_tests_properties(moving PROPERTIES TIMEOUT 3600 RUN_SERIAL TRUE)

shoal_long_tests(bundles leader_kills recorded_behaviour workloads_autoscaler workloads_moves workloads_why
                 kubectl_apply_more kubectl_certificates kubectl_daemon_sets kubectl_delete_and_wait kubectl_describe
                 kubectl_events kubectl_faults kubectl_late_termination kubectl_many_objects
                 kubectl_namespaces_and_config_maps kubectl_run_and_debug kubectl_scheduling
                 kubectl_service_account_tokens kubectl_set_and_expose kubectl_signing_requests kubectl_stateful_sets)
shoal_sample_test(recorded_behaviour
                  COMMAND ${Python3_EXECUTABLE} -B replay --every 8 --programs $<TARGET_FILE_DIR:shoald>)
