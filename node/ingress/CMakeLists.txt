# Serves Ingresses and Gateways over HTTP and HTTPS.
shoal_module(node_ingress
             LINKS node_sync routing acme network_rules cluster_rules kept_sockets http_server http_client logging)
shoal_subfolders()
