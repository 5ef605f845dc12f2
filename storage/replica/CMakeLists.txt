# A member of the cluster's log: the raft actor, the disk and the state machine it drives, and the view
# of the state that everything else on the node reads.
shoal_module(replica LINKS base actor journal logging raft raft_codec log store planted metrics TEST_LINKS engine raft_testing
             MESSAGES replica.capnp)
