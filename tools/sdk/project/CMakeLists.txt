# The folder of a controller: finds its program, starts it, and asks for its description.
shoal_module(controller_project LINKS base mail controller_protocol EXTERNAL fmt)
shoal_subfolders()
