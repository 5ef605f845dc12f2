# The format of DNS messages, and the names of Services and pods. Pure.
shoal_module(dns PURE LINKS base network_rules TEST_LINKS golden controllers_testing)
shoal_subfolders()
