# Reads the configuration files of the API server.
shoal_module(settings PURE LINKS base json yaml)
