# shoal-test-operator: the program behind `shoal test-operator`.
shoal_module(cli_operators LINKS cli operator_runner remote EXTERNAL fmt)
shoal_program(shoal-test-operator SOURCES operators_main.cpp LINKS cli_operators)
