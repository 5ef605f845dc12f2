# A gRPC client and server over HTTP/2.
shoal_module(grpc LINKS base http_server EXTERNAL asio nghttp2 fmt)
