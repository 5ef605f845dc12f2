# The workload of a chaos run: connections to the nodes, API clients, pods, probes and observers.
shoal_module(chaos_workload
             LINKS spawn base json cel services http_server http_client api_client local_cluster chaos_checkers chaos_run
                   chaos_verdict
             EXTERNAL fmt
             TEST_LINKS golden net_testing yaml)
