# A gRPC client and server over HTTP/2.
shoal_module(grpc LINKS base tasks EXTERNAL nghttp2)
