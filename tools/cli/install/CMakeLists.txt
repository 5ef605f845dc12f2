# shoal-install: the program behind `shoal create`, `init`, `join` and `reset`.
shoal_module(cli_install LINKS cli installer EXTERNAL fmt)
shoal_program(shoal-install SOURCES install_main.cpp LINKS cli_install)
