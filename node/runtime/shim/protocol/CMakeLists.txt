# The interface between shoald and the shim: frames, records, and where a container's cgroups are.
shoal_module(shim_protocol PURE LINKS runtime MESSAGES shim.capnp)
