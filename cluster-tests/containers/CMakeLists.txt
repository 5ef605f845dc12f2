# Real containers on a local cluster with containerd. Needs root.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
foreach(topic fields images kills)
  add_test(NAME container_${topic} COMMAND ${Python3_EXECUTABLE} -B ${topic}_test.py $<TARGET_FILE:shoal>
           WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(container_${topic} PROPERTIES TIMEOUT 1200)
endforeach()
