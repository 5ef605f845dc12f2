# Lets the traffic of the cluster through the firewalls of other programs.
shoal_module(network_firewall LINKS base firewall_rules network_kernel EXTERNAL mnl)
shoal_subfolders()
