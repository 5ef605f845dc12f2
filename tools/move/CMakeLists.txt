# shoal-move: the program behind `shoal check` and `shoal import` (docs/internals/moving.md).
shoal_python_program(shoal-move)
add_dependencies(shoal_commands shoal-move)
