# An HTTP/1.1 client, a reverse proxy, and a TCP forwarder in front of several servers.
shoal_module(http_client
             LINKS base tls http_server tasks
             EXTERNAL asio cares openssl nghttp2 fmt
             TEST_LINKS http_server net_testing probe)
