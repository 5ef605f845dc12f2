# The parts of the API server that need the rest of a node: its ports, health, and live views.
shoal_module(node_api
             LINKS node_identity node_credentials apiserver http_server external_tokens audit_log scheduler_config cluster logging)
shoal_subfolders()
