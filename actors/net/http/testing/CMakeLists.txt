# An HTTP server for tests.
shoal_module(net_testing LINKS http_server http_client)

# Not part of any default run: measured by hand with h2load.
shoal_program(http_h2load SOURCES h2load_main.cpp LINKS http_server http_client)
set_target_properties(http_h2load PROPERTIES EXCLUDE_FROM_ALL TRUE)
