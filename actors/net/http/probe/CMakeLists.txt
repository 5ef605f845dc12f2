# The TCP, HTTP and gRPC probes of containers.
shoal_module(probe LINKS http_client grpc protobuf tasks)
