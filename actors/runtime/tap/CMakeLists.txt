# Decides which messages of actors `shoal trace` keeps.
shoal_module(tap PURE LINKS base mail MESSAGES tap.capnp)
