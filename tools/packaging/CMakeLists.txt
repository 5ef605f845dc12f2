shoal_subfolders()
