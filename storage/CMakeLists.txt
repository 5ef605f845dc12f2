# The replicated state. README.md lists the folders.
shoal_subfolders()
