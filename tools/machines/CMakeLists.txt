# Sets up and upgrades the machines of a cluster, through ssh or as a local cluster on this machine.
shoal_subfolders()
