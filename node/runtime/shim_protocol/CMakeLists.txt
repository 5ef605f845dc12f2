# What shoald and the shim agree on: frames, records, and where a container's cgroups are.
shoal_module(shim_protocol PURE LINKS runtime MESSAGES shim.capnp)
