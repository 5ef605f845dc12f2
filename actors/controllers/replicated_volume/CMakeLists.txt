# Provisions replicated volumes, and chooses their writers. Pure.
shoal_subfolders()
