# The base library: results, identifiers, time, bytes, text, files, and the interfaces that the simulator replaces.
shoal_module(base PURE EXTERNAL fmt libcrypto)
shoal_subfolders()
