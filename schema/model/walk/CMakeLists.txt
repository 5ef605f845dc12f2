# What is written once for all types: JSON both ways, defaults, validation, selectors, field access.
# simdjson stops in json_decode.cpp.
shoal_module(walk PURE LINKS descriptor values json base EXTERNAL simdjson)
