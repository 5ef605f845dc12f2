# The format of DNS messages, the zone of the cluster, and the configuration of Unbound. Pure.
shoal_module(dns PURE LINKS base TEST_LINKS golden)
shoal_subfolders()
