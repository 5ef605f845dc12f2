# Functions that work on all types: JSON encoding and decoding, defaults, validation, selectors and field access. Only
# json_decode.cpp includes simdjson.
shoal_module(walk PURE LINKS descriptor values json base EXTERNAL simdjson)
