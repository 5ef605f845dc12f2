# The shoal command, the SDKs, and the scripts for developers. README.md lists the folders.
shoal_subfolders()
