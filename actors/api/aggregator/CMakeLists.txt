# Forwards requests to aggregated API servers (APIService), and checks that these are available.
shoal_module(aggregator
             LINKS metrics_api replica base actor aggregator_rules apiserver api_streams registry http_client tls webhook supervision
             MESSAGES aggregator.capnp)
shoal_subfolders()
