# An engine that stores nothing, for edge nodes.
shoal_module(engine_discarding PURE LINKS engine)
