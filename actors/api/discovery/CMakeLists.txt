# The documents that describe the API to clients: discovery, version, OpenAPI. Pure.
shoal_module(discovery PURE LINKS base descriptor kinds json oci)
