# shoal-controller: the program behind `shoal controller`.
shoal_embed(script shoal::cli::image_script ${CMAKE_CURRENT_SOURCE_DIR}/build_image)
shoal_module(cli_controller SOURCES ${script}
             LINKS deploy cli controller_manifests controller_project controller_templates EXTERNAL fmt)
shoal_program(shoal-controller SOURCES controller_main.cpp LINKS cli_controller)
