# What raft's tests drive it with: a disk, a network and a notation, all in memory and in one thread.
shoal_module(raft_testing LINKS golden raft)
