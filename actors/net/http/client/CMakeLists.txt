# HTTPS/1.1 client, reverse proxy, probes, gRPC, and the TCP forwarder that gives a local cluster one address.
shoal_module(http_client
             LINKS base tls http_server tasks
             EXTERNAL asio cares openssl nghttp2 fmt
             TEST_LINKS http_server net_testing probe)
