# What runs actors.
shoal_subfolders()
