# Chooses the monitors and the disks of the pool. Pure.
shoal_module(pool_rules PURE LINKS kinds cluster_rules)
