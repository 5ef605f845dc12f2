# What a node does for its administrator: backups, injected faults, checks of the machine, and quarantine.
shoal_subfolders()
