# The faults of a node's disk and of its clock.
shoal_module(machine_faults LINKS faults engine_fault services EXTERNAL fmt)
