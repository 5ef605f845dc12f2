# Real containers on a local cluster with containerd. Needs root.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
foreach(topic certificates fields full_disk images kills nodes pressure)
  add_test(NAME container_${topic} COMMAND ${Python3_EXECUTABLE} -B ${topic}_test.py $<TARGET_FILE:shoal>
           WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(container_${topic} PROPERTIES TIMEOUT 1200)
endforeach()
# Only Debian's own interpreter finds the package python3-websocket.
add_test(NAME container_streams COMMAND /usr/bin/python3 -B streams_test.py $<TARGET_FILE:shoal>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(container_streams PROPERTIES TIMEOUT 1200)
