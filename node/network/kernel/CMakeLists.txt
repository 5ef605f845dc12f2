# Changes the network namespace of this process: nftables, routes, addresses and tracked flows.
shoal_module(network_kernel LINKS spawn base network_rules services EXTERNAL asio mnl)
