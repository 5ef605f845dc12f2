# The framework, the actors that run it, and one folder for each controller.
shoal_subfolders()
