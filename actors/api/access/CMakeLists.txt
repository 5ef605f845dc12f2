# Parses, authenticates and authorizes requests.
shoal_subfolders()
