# An HTTP server for tests.
shoal_module(net_testing LINKS http_server http_client)

# A server for manual benchmarks with h2load.
shoal_program(http_h2load ON_DEMAND SOURCES h2load_main.cpp LINKS http_server http_client)
