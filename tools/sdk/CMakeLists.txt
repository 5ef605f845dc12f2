# The SDKs for controllers that run in their own process.
shoal_subfolders()
