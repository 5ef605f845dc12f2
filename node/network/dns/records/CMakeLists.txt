# The DNS records of Services. Pure.
shoal_module(dns_records PURE LINKS dns network_rules TEST_LINKS golden controllers_testing)
