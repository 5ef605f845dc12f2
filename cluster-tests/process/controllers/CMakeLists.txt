# Controllers that run in their own processes, against local clusters.
set(python ${PROJECT_SOURCE_DIR}/tools/sdk/with_python python3 -B)
foreach(topic bad_input failover patterns run versions)
  add_test(NAME controller_${topic} COMMAND ${python} ${topic}_test.py $<TARGET_FILE:shoal>
           WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(controller_${topic} PROPERTIES TIMEOUT 900)
endforeach()
foreach(topic permissions sessions)
  add_test(NAME controller_${topic} COMMAND ${python} ${topic}_test.py $<TARGET_FILE:shoald> $<TARGET_FILE:shoal>
           WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(controller_${topic} PROPERTIES TIMEOUT 900)
endforeach()

find_package(Python3 REQUIRED COMPONENTS Interpreter)
set(tutorial ${Python3_EXECUTABLE} -B tutorial_test.py $<TARGET_FILE:shoal>)
add_test(NAME controller_tutorial_cpp COMMAND ${tutorial} cpp WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
# With `tools/test --clients`: pip needs a network, and the pod needs a second compilation and containerd.
add_test(NAME controller_tutorial_python CONFIGURATIONS Clients COMMAND ${tutorial} python
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME controller_pod CONFIGURATIONS Clients COMMAND ${python} pod_test.py $<TARGET_FILE:shoal>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(controller_tutorial_cpp controller_tutorial_python controller_pod PROPERTIES TIMEOUT 1200)
foreach(language cpp python)
  add_test(NAME controller_versions_tutorial_${language} CONFIGURATIONS Clients
           COMMAND ${tutorial} ${language} controller-versions WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(controller_versions_tutorial_${language} PROPERTIES TIMEOUT 1200 RUN_SERIAL TRUE)
endforeach()
# These run alone. They measure a takeover, need a session that lasts, or use a cluster with a fixed name.
set_tests_properties(controller_bad_input controller_failover controller_permissions controller_tutorial_cpp
                     controller_tutorial_python PROPERTIES RUN_SERIAL TRUE)
# The test python_sdk also covers the examples, without a cluster.
add_test(NAME controller_examples CONFIGURATIONS Clients COMMAND ${python} examples_test.py $<TARGET_FILE:shoal>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(controller_examples PROPERTIES TIMEOUT 900)

shoal_long_tests(controller_patterns controller_versions)
shoal_long_tests(controller_bad_input controller_failover controller_permissions controller_run controller_tutorial_cpp)
