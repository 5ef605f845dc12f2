# The interface and its pure parts; one folder below for each driver.
shoal_module(runtime PURE LINKS base)
shoal_subfolders()
