# Runs an unmodified operator in throw-away clusters, behind a proxy that injects faults.
shoal_module(operator_runner
             LINKS operator_analysis scenario controller_project api_client local_cluster request api_streams http_server http_client tls
             EXTERNAL fmt)
