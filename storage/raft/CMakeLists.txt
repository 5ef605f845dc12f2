# Raft as a pure state machine. codec/ encodes its messages, and testing/ has the test harness.
shoal_module(raft PURE LINKS base planted TEST_LINKS raft_testing)
shoal_subfolders()
