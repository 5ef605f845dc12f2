# shoal-controller: the program behind `shoal controller`.
shoal_module(cli_controller LINKS cli controller_manifests controller_project controller_templates EXTERNAL fmt)
shoal_program(shoal-controller SOURCES controller_main.cpp LINKS cli_controller)
