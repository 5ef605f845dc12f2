# The formats in which objects are read and written.
shoal_subfolders()
