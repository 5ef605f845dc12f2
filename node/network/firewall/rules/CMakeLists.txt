# Reads the firewalls of other programs, and decides where they need shoal's rule. Pure.
shoal_module(firewall_rules PURE LINKS base json network_rules EXTERNAL fmt TEST_LINKS golden)
