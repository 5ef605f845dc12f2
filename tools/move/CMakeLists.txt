# shoal-move: the program behind `shoal check` and `shoal import` (docs/internals/moving.md).
shoal_python_program(shoal-move)
add_dependencies(shoal_commands shoal-move)

# Debian's Python has PyYAML. cluster-tests/clients/moving tests both commands against a real Kubernetes.
foreach(test check plan rsync)
  add_test(NAME move_${test}_test COMMAND /usr/bin/python3 -B tests/${test}_test.py $<$<STREQUAL:${test},check>:$<TARGET_FILE:shoal>>
           WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR} COMMAND_EXPAND_LISTS)
endforeach()
