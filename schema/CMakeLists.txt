# Types and the functions on them. README.md lists the folders.
shoal_subfolders()
