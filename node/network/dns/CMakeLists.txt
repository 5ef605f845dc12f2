# The format of DNS messages, and the names of Services and pods. Pure.
shoal_module(dns PURE LINKS base network_rules TEST_LINKS controllers_testing)
shoal_subfolders()
