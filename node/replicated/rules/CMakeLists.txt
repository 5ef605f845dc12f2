# Chooses the monitors and the disks of the pool, and who may reach them. Pure.
shoal_module(pool_rules PURE LINKS kinds cluster_rules network_rules EXTERNAL fmt)
