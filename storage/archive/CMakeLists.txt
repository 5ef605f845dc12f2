# A snapshot as a file: saved, verified, and imported again.
shoal_module(archive LINKS base store engine EXTERNAL xxhash)
