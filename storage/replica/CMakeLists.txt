# The replica of a node: the Raft actor, the disk with the log and the state machine, the proposer
# and the scrubber.
shoal_module(replica LINKS base actor journal logging raft raft_codec log store planted metrics TEST_LINKS engine raft_testing
             MESSAGES replica.capnp)
