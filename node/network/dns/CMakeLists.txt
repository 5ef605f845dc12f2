# The format of DNS messages, the zone of the cluster, and the configuration of Unbound. Pure.
shoal_module(dns PURE LINKS base EXTERNAL resolv TEST_LINKS golden)
shoal_capnp(dns_control server/control.capnp)  # here, so that shoald does not link the server
shoal_subfolders()
