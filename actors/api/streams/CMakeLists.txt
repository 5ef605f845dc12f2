# The protocols that Kubernetes clients speak on upgraded connections.
shoal_module(api_streams LINKS base request rest webhook tls http_server http_client)
