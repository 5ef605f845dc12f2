# The harness of Raft's tests: a disk and a network in memory, and the notation of testdata/.
shoal_module(raft_testing LINKS golden raft)
