# The only place where consensus meets Cap'n Proto.
shoal_module(raft_codec PURE LINKS raft raft_messages base EXTERNAL capnp)
