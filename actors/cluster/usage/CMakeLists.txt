# The CPU and memory that pods use: samples, their wire format, and the rates between them. Pure.
shoal_module(usage PURE LINKS base mail MESSAGES usage.capnp)
