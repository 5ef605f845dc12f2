# Limits for the free space on a node's disk, and the sizes of the databases on it.
shoal_module(disk_pressure PURE LINKS base)
