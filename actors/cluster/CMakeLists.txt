# Connects a node with its cluster: membership, links, failure detection and placement of shards.
shoal_module(cluster
             LINKS cluster_admin cluster_rules feed_protocol replica raft_codec objects link tls json data_directory base planted supervision
             TEST_LINKS supervision replica engine_fault raft_testing)
shoal_subfolders()
