# Internal messages, by the stock Cap'n Proto compiler: one library a file.
shoal_capnp(log_format log.capnp)
shoal_capnp(raft_messages raft.capnp)
shoal_capnp(usage_message usage.capnp)
shoal_capnp(keys_message keys.capnp)
shoal_capnp(link_message link.capnp)
shoal_capnp(cluster_message cluster.capnp)
