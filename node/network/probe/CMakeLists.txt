# Tests the network with real packets: the MTU of paths, open ports, and the route of pods' packets.
shoal_module(network_probe LINKS base network_kernel EXTERNAL mnl)
