# An HTTP server for tests.
shoal_module(net_testing LINKS http_server http_client)

# A server for manual benchmarks with h2load. It is not built by default.
shoal_program(http_h2load SOURCES h2load_main.cpp LINKS http_server http_client)
set_target_properties(http_h2load PROPERTIES EXCLUDE_FROM_ALL TRUE)
