# shoal-ui: the program behind `shoal ui`.
shoal_module(cli_ui LINKS cli cli_chaos chaos_runner ui EXTERNAL fmt)
shoal_program(shoal-ui SOURCES ui_main.cpp LINKS cli_ui)
