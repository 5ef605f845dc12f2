# The rules for injected faults, and the checkers that judge how a cluster has handled them.
shoal_subfolders()
