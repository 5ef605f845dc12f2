# The last writes of a node with their causes, for `shoal timeline`.
shoal_module(journal PURE LINKS base mail log store MESSAGES journal.capnp)
