# OpenAPI documents of what is served, computed from the descriptors. Pure.
shoal_module(openapi PURE LINKS base descriptor kinds custom_kinds json protobuf)
