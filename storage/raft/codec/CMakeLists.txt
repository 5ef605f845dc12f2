# Encodes Raft's messages. No other part of Raft depends on Cap'n Proto.
shoal_module(raft_codec PURE LINKS raft mail base MESSAGES raft.capnp)
