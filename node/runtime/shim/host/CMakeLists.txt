# Files and cgroups of this machine, for the shim and for the driver that cleans up after a lost one.
shoal_module(shim_host LINKS shim_protocol)
