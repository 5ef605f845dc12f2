# JSON as a tree and as text. simdjson stops in parse.cpp.
shoal_module(json PURE LINKS base EXTERNAL simdjson)
