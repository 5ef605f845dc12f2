# JSON as a tree and as text. Only its .cpp files include simdjson.
shoal_module(json PURE LINKS base EXTERNAL simdjson)
