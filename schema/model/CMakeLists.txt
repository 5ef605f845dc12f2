# Types as tables, and the functions that work on any type.
shoal_subfolders()
