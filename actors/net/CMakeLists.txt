# Protocols and connections: TLS, HTTP, gRPC and the links between nodes.
shoal_subfolders()
