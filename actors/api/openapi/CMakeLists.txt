# OpenAPI documents of the served kinds, computed from the descriptors. Pure.
shoal_module(openapi PURE LINKS base descriptor kinds custom_kinds json protobuf)
