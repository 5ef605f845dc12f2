# shoal-chaos: the program behind `shoal chaos`.
shoal_module(cli_chaos LINKS cli chaos_install chaos_runner chaos_search chaos_verdict ui EXTERNAL fmt)
shoal_program(shoal-chaos SOURCES chaos_main.cpp LINKS cli_chaos)
