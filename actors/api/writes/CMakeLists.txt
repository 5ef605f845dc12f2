# The path that all writers share: the registry, admission and webhooks.
shoal_subfolders()
