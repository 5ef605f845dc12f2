# Computes the nftables scripts of the faults of links and pods. Pure.
shoal_module(fault_packets PURE LINKS base kinds cluster_rules EXTERNAL fmt TEST_LINKS golden)
