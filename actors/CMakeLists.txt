# The runtime of actors and the control plane. README.md lists the folders.
shoal_subfolders()
