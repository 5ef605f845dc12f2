# The environment of a node on a real machine: its data directory, its threads, and how its process ends.
shoal_module(node_daemon
             LINKS node_services raft_codec log data_directory disk_reserve feature_level rocks_engine
               engine_discarding engine_fault engine_measured network_kernel network_tunnel sealing watchdog logging
             TEST_LINKS golden daemon_testing)
shoal_subfolders()
