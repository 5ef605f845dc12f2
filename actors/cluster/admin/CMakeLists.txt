# The requests of the shoal command, and how it sends them.
shoal_module(cluster_admin LINKS actor cluster_rules keys link replica MESSAGES admin.capnp)
