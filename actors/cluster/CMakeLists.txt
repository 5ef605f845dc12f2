# Connects a node with its cluster: membership, links, failure detection and placement of shards.
shoal_module(cluster
             LINKS cluster_admin cluster_rules feed_protocol replica raft_codec objects link tls json data_directory base planted supervision
             TEST_LINKS supervision replica engine_fault raft_testing
             LONG_TESTS SnapshotSource.* WipedNode.a_node_that_lost_only_its_state*)
set_tests_properties(cluster_test PROPERTIES COST 50)
shoal_subfolders()
