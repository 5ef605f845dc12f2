# Serves Ingresses over HTTP and HTTPS.
shoal_module(node_ingress LINKS node_sync ingress_controller network_rules http_server http_client logging)
