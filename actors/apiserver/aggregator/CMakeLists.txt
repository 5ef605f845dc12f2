# Forwards requests to aggregated API servers (APIService), and checks that these are available.
shoal_module(aggregator LINKS vocab actor aggregator_rules apiserver api_streams controllers http_client tls webhook
             ACTOR_LINKS supervision_actor)
shoal_subfolders()
