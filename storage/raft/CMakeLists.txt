# Consensus as a pure core. The wire form is in codec/, what the tests drive it with in testing/.
shoal_module(raft PURE LINKS base planted TEST_LINKS raft_testing)
shoal_subfolders()
