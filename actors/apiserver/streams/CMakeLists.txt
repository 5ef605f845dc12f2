# The protocols that Kubernetes clients speak on upgraded connections.
shoal_module(api_streams LINKS vocab walk request auth tls http_server)
