# The messages between shoald and a controller that runs in its own process, and their framing.
shoal_module(controller_protocol PURE LINKS base json kinds mail MESSAGES external.capnp)
