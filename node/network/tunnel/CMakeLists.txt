# Encrypts the traffic between nodes with WireGuard.
shoal_module(network_tunnel
             LINKS base node_sync node_child network_rules network_kernel cluster_rules logging
             EXTERNAL openssl)
