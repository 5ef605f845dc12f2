# Starts programs with posix_spawn().
shoal_module(spawn LINKS base)
