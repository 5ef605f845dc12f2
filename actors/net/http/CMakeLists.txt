# The HTTP server: HTTP/1.1, HTTP/2 and WebSocket on one TLS port.
shoal_module(http_server LINKS base services tls EXTERNAL asio openssl nghttp2 zlib fmt TEST_LINKS supervision http_client net_testing)
shoal_subfolders()
