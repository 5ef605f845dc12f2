# An HTTP server for tests.
shoal_module(net_testing LINKS http_server http_client EXTERNAL zlib)
