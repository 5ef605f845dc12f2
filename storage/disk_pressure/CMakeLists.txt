#How much of a node's disk is left, and what that means: who may still grow, who may lead.
shoal_module(disk_pressure PURE LINKS base)
