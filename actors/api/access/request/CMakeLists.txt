# What a request asks for, read from its path, query and headers. Pure.
shoal_module(request PURE LINKS base descriptor json)
