# An engine that stores nothing, for workers.
shoal_module(engine_discarding PURE LINKS engine)
