# The only place where consensus meets Cap'n Proto.
shoal_module(raft_codec PURE LINKS raft mail base MESSAGES raft.capnp)
