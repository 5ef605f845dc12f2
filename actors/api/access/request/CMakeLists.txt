# Parses the path, the query and the headers of a request. Pure.
shoal_module(request PURE LINKS base descriptor json)
