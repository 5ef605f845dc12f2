# A node put together: what it keeps, what runs on it, in which order it starts and stops.
shoal_module(assembly
             LINKS base metrics actor options replica raft_codec log data_directory disk_reserve feature_level
               rocks_engine engine_discarding engine_fault engine_measured store objects sealing apiserver webhook
               webhook_client http_server tls token_keys external_tokens audit_log cluster agent process_runtime
               cri_runtime http_client control_plane keys supervision watchdog fencing logging scheduler_config network
               node_volumes node_ingress node_sync node_plugins api_streams aggregator metrics_api kubelet_api
             EXTERNAL fmt
             TEST_LINKS golden assembly_testing)
shoal_subfolders()
