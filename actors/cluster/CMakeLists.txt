# A node's part in the cluster: members, links, what travels on them, and who watches, admits and places.
shoal_module(cluster LINKS cluster_rules replica raft_codec objects link tls json data_directory vocab planted
             ACTOR_LINKS supervision
             TEST_LINKS supervision_actor replica_actor engine_fault raft_testing)
shoal_subfolders()
