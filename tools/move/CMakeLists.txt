# shoal-move: the program behind `shoal check` and `shoal import` (docs/internals/moving.md).
shoal_python_program(shoal-move)
add_dependencies(shoal_commands shoal-move)

# Debian's Python has PyYAML. cluster-tests/clients/moving tests both commands against a real Kubernetes.
add_test(NAME move_check_test COMMAND /usr/bin/python3 -B tests/check_test.py $<TARGET_FILE:shoal>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
foreach(test plan rsync)
  add_test(NAME move_${test}_test COMMAND /usr/bin/python3 -B tests/${test}_test.py WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
endforeach()
