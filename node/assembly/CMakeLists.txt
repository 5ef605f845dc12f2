# A node put together: what it keeps, what runs on it, in which order it starts and stops.
shoal_module(assembly
             LINKS vocab metrics actor options replica replica_actor raft_codec log data_directory disk_reserve feature_level rocks_engine engine_discarding engine_fault engine_measured store
             objects sealing apiserver apiserver_actor webhook webhook_client http_server tls token_keys external_tokens audit_log cluster cluster_actor agent agent_actor
             process_runtime cri_runtime http_client control_plane_actor
             keys_actor supervision_actor watchdog fencing fencing_actor logging scheduler_config
             network node_volumes node_ingress node_sync_actor
             node_plugins api_streams aggregator aggregator_actor metrics_api_actor kubelet_api_actor
             EXTERNAL fmt TEST_LINKS assembly_testing)
shoal_subfolders()
