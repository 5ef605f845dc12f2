# Support for workers: the actors of a replica that check their writes, and the relay behind their API port.
shoal_subfolders()
