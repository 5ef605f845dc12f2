# What the server serves, told to clients: discovery, version, OpenAPI. Pure.
shoal_module(discovery PURE LINKS base descriptor kinds json)
